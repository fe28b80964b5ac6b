import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/**
 * A load whose clients stay connected between its turns, because a new group needs several seconds to find its topic of retries. A turn fails if a
 * message is refused or does not arrive.
 */
abstract class Workload {
    static final int SENDERS = 64;

    /** Has a permit for each message that has completed its way. */
    final Semaphore arrived = new Semaphore(0);
    final String topic;
    final DefaultMQProducer producer;
    private final Load load;
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();

    interface Step {
        void run(int number) throws Exception;
    }

    Workload(Load load, String topic, DefaultMQProducer producer) throws Exception {
        this.load = load;
        this.topic = topic;
        this.producer = load.started(producer);
        producer.createTopic("TBW102", topic, 8, Collections.emptyMap());
    }

    Workload(Load load, String topic) throws Exception {
        this(load, topic, new DefaultMQProducer("bench-producer"));
    }

    /** Does the part of a turn that is not measured. */
    void prepare(int count) throws Exception {
    }

    /** Returns the totals of the turn as JSON. */
    abstract String turn(int count) throws Exception;

    void close() throws Exception {
        consumers.forEach(DefaultMQPushConsumer::shutdown);
        producer.shutdown();
    }

    /** The groups share the producer's connection and take whole pulls, so that the client leaves the broker as much CPU time as it can. */
    final void listen(String group, int threads, MessageListenerConcurrently listener) throws Exception {
        DefaultMQPushConsumer consumer = load.unstartedConsumer(topic, "*", group, listener);
        consumer.setInstanceName(producer.getInstanceName());
        consumer.setConsumeMessageBatchMaxSize(32);
        consumer.setConsumeThreadMin(threads);
        consumer.setConsumeThreadMax(threads);
        consumer.start();
        consumers.add(consumer);
    }

    final void countArrivals(String group) throws Exception {
        listen(group, 2, (messages, context) -> {
            arrived.release(messages.size());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
    }

    final void awaitArrivals(int count) throws Exception {
        if (!arrived.tryAcquire(count, 3, TimeUnit.MINUTES)) {
            throw new IllegalStateException("received " + arrived.availablePermits() + " of " + count);
        }
    }

    final Message message(int size) {
        return Load.labelled(topic, new byte[size]);
    }

    static void confirm(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(result.getSendStatus().name());
        }
    }

    /** Runs the step for each number below the count. */
    static void inThreads(int threads, int count, Step step) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Void> worker = () -> {
            for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                step.run(number);
            }
            return null;
        };
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Void> ended : pool.invokeAll(Collections.nCopies(threads, worker))) {
                ended.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    static String totals(int count, long beginMs) {
        return String.format(Locale.ROOT, "{\"count\":%d,\"seconds\":%.3f}", count, (System.currentTimeMillis() - beginMs) / 1e3);
    }
}
