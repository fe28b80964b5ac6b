import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** The kinds of load in workloads.mjs, which also sets the delay levels of the brokers. */
final class Workloads {
    private static final int SIZE = 1024;
    private static final long FIRST_LEVEL_MS = 1000;

    private Workloads() {
    }

    static Workload open(String kind, Load load) throws Exception {
        switch (kind) {
            case "retries":
                return new Retries(load, kind);
            case "level":
                return new OneLevel(load, kind);
            case "levels":
                return new ManyLevels(load, kind);
            case "timers":
                return new Timers(load, kind);
            case "transactions":
                return new Transactions(load, kind);
            case "fan-out":
                return new FanOut(load, kind);
            case "query":
                return new Query(load, kind);
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    /** Each message fails once, some seconds after its send, and returns through the first level. The time leaves out that delay. */
    private static final class Retries extends Workload {
        /** Our broker reads a record of this age in the background. */
        private static final long AGE_MS = 4100;
        private volatile CompletableFuture<Void> timeout = new CompletableFuture<>();

        Retries(Load load, String topic) throws Exception {
            super(load, topic);
            listen(topic, 20, (messages, context) -> {
                if (messages.get(0).getReconsumeTimes() > 0) {
                    arrived.release(messages.size());
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                }
                timeout.join();
                context.setDelayLevelWhenNextConsume(1);
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }

        @Override
        void prepare(int count) throws Exception {
            timeout = new CompletableFuture<>();
            inThreads(SENDERS, count, number -> confirm(producer.send(message(SIZE))));
            Thread.sleep(AGE_MS);
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            timeout.complete(null);
            awaitArrivals(count);
            return totals(count, beginMs + FIRST_LEVEL_MS);
        }
    }

    /** Sends with the first delay level at full load. The time leaves out that delay. */
    private static final class OneLevel extends Workload {
        OneLevel(Load load, String topic) throws Exception {
            super(load, topic);
            countArrivals(topic);
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            inThreads(SENDERS, count, number -> {
                Message message = message(SIZE);
                message.setDelayTimeLevel(1);
                confirm(producer.send(message));
            });
            awaitArrivals(count);
            return totals(count, beginMs + FIRST_LEVEL_MS);
        }
    }

    /** Spreads 400 messages a second over 16 levels, also between the turns, as a long outage does. */
    private static final class ManyLevels extends Workload {
        private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        private volatile Exception failure;

        ManyLevels(Load load, String topic) throws Exception {
            super(load, topic);
            countArrivals(topic);
            AtomicInteger sent = new AtomicInteger();
            clock.scheduleAtFixedRate(() -> {
                Message message = message(SIZE);
                message.setDelayTimeLevel(2 + sent.getAndIncrement() % 16);
                try {
                    confirm(producer.send(message));
                } catch (Exception e) {
                    failure = e;
                }
            }, 0, 2500, TimeUnit.MICROSECONDS);
        }

        @Override
        void prepare(int count) throws Exception {
            arrived.drainPermits();
            awaitArrivals(1);
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            awaitArrivals(count);
            if (failure != null) {
                throw failure;
            }
            return totals(count, beginMs);
        }

        @Override
        void close() throws Exception {
            clock.shutdown();
            clock.awaitTermination(1, TimeUnit.MINUTES);
            super.close();
        }
    }

    /** All timers are due in the same second. The time runs from that second to the last arrival. */
    private static final class Timers extends Workload {
        private long dueMs;

        Timers(Load load, String topic) throws Exception {
            super(load, topic);
            countArrivals(topic);
        }

        /** The due time must leave room for all sends, so a tenth of their number is sent first to learn their rate. */
        @Override
        void prepare(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            send(count / 10, beginMs + 2000);
            long leadMs = 15 * (System.currentTimeMillis() - beginMs) + 5000;
            awaitArrivals(count / 10);
            dueMs = (System.currentTimeMillis() + leadMs) / 1000 * 1000;
            send(count, dueMs);
            if (System.currentTimeMillis() > dueMs) {
                throw new IllegalStateException("the sends have become so slow that their timers were due before the last one was sent");
            }
            Thread.sleep(dueMs - System.currentTimeMillis());
        }

        private void send(int count, long atMs) throws Exception {
            inThreads(SENDERS, count, number -> {
                Message message = message(256);
                message.setDeliverTimeMs(atMs);
                confirm(producer.send(message));
            });
        }

        @Override
        String turn(int count) throws Exception {
            awaitArrivals(count);
            return totals(count, dueMs);
        }
    }

    private static final class Transactions extends Workload {
        Transactions(Load load, String topic) throws Exception {
            super(load, topic, committingProducer());
            countArrivals(topic);
        }

        private static TransactionMQProducer committingProducer() {
            TransactionMQProducer producer = new TransactionMQProducer("bench-producer");
            producer.setTransactionListener(new TransactionListener() {
                @Override
                public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                    return LocalTransactionState.COMMIT_MESSAGE;
                }

                @Override
                public LocalTransactionState checkLocalTransaction(MessageExt message) {
                    return LocalTransactionState.COMMIT_MESSAGE;
                }
            });
            return producer;
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            inThreads(SENDERS, count, number -> confirm(producer.sendMessageInTransaction(message(SIZE), null)));
            awaitArrivals(count);
            return totals(count, beginMs);
        }
    }

    /** A message counts when all groups have it. */
    private static final class FanOut extends Workload {
        private static final int GROUPS = 50;

        FanOut(Load load, String topic) throws Exception {
            super(load, topic);
            for (int group = 0; group < GROUPS; group++) {
                countArrivals(topic + "-" + group);
            }
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            inThreads(SENDERS, count, number -> confirm(producer.send(message(SIZE))));
            awaitArrivals(count * GROUPS);
            return totals(count, beginMs);
        }
    }

    /** Each key has one message, which is no longer recent. The client throws an exception if it finds none. */
    private static final class Query extends Workload {
        private static final int KEYS = 10_000;

        Query(Load load, String topic) throws Exception {
            super(load, topic);
            inThreads(SENDERS, KEYS, number -> {
                Message message = message(SIZE);
                message.setKeys("key-" + number);
                confirm(producer.send(message));
            });
            Thread.sleep(Retries.AGE_MS);
        }

        @Override
        String turn(int count) throws Exception {
            long beginMs = System.currentTimeMillis();
            inThreads(8, count, number -> producer.queryMessage(topic, "key-" + ThreadLocalRandom.current().nextInt(KEYS), 32, 0, beginMs));
            return totals(count, beginMs);
        }
    }
}
