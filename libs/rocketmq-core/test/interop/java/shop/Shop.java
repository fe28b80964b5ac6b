package shop;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalRequestCallback;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQPushConsumerLifecycleListener;
import org.apache.rocketmq.spring.core.RocketMQReplyListener;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

/** A service on rocketmq-spring. It prints a line for each thing that it did, and ends when all have happened. */
@SpringBootApplication
public class Shop {
    private static final long LIMIT_SECONDS = 120;
    /** Two orders, two payments and an answer. */
    private static final CountDownLatch EXPECTED = new CountDownLatch(5);
    /** From then on every check commits, so a rollback that the broker has ignored shows as a payment. */
    private static volatile boolean commitsAll;

    public static void main(String[] args) throws Exception {
        // A retry topic that was missing at the start gets its queues with the next rebalance, by default after 20 s.
        System.setProperty("rocketmq.client.rebalance.waitInterval", "1000");
        ConfigurableApplicationContext context = SpringApplication.run(Shop.class, args);
        RocketMQTemplate template = context.getBean(RocketMQTemplate.class);
        template.convertAndSend("shop-orders:text", "two teas");
        System.out.println("sent " + template.syncSend("shop-orders:json", Map.of("tea", 2)).getSendStatus());
        for (String decision : new String[] {"COMMIT", "ROLLBACK", "UNKNOWN"}) {
            Message<String> message = MessageBuilder.withPayload("paid after " + decision).build();
            System.out.println("transaction " + template.sendMessageInTransaction("shop-payments", message, decision).getLocalTransactionState());
        }
        commitsAll = context.getEnvironment().getRequiredProperty("shop.commits-all", Boolean.class);
        // The only form that works in client 5.3.2: the others end when the request is stored, before its answer is there.
        template.sendAndReceive("shop-questions", "price of tea", new Answer(), "tea", TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
        boolean isComplete = EXPECTED.await(LIMIT_SECONDS, TimeUnit.SECONDS);
        System.exit(isComplete ? SpringApplication.exit(context) : 1);
    }

    private static void happened(String what) {
        System.out.println(what);
        EXPECTED.countDown();
    }

    private static final class Answer implements RocketMQLocalRequestCallback<String> {
        @Override
        public void onSuccess(String answer) {
            happened("answer " + answer);
        }

        @Override
        public void onException(Throwable e) {
            e.printStackTrace();
        }
    }

    /** A client whose heartbeat was skipped, because another one was being sent, or that looked for a route too early tries again after half a minute. */
    private interface Hurried extends RocketMQPushConsumerLifecycleListener {
        @Override
        default void prepareStart(DefaultMQPushConsumer consumer) {
            consumer.setHeartbeatBrokerInterval(1000);
            consumer.setPollNameServerInterval(1000);
        }
    }

    @Component
    @RocketMQMessageListener(topic = "shop-orders", consumerGroup = "shop-kitchen", delayLevelWhenNextConsume = 1)
    static class Kitchen implements RocketMQListener<MessageExt>, Hurried {
        @Override
        public void onMessage(MessageExt order) {
            if (order.getTags().equals("text") && order.getReconsumeTimes() == 0) {
                throw new IllegalStateException("no water");
            }
            happened("order " + new String(order.getBody()) + " at attempt " + (order.getReconsumeTimes() + 1));
        }
    }

    @Component
    @RocketMQMessageListener(topic = "shop-payments", consumerGroup = "shop-till")
    static class Till implements RocketMQListener<String>, Hurried {
        @Override
        public void onMessage(String payment) {
            happened(payment);
        }
    }

    @RocketMQTransactionListener
    static class Payments implements RocketMQLocalTransactionListener {
        private final AtomicBoolean isCommitted = new AtomicBoolean();

        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object decision) {
            return RocketMQLocalTransactionState.valueOf((String) decision);
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            // A check may overtake the end of a transaction, and Apache delivers a message once for each commit.
            boolean isOpen = new String((byte[]) message.getPayload()).endsWith("UNKNOWN") && !isCommitted.getAndSet(true);
            return isOpen || commitsAll ? RocketMQLocalTransactionState.COMMIT : RocketMQLocalTransactionState.UNKNOWN;
        }
    }

    @Component
    @RocketMQMessageListener(topic = "shop-questions", consumerGroup = "shop-counter")
    static class Counter implements RocketMQReplyListener<String, String>, Hurried {
        @Override
        public String onMessage(String question) {
            return question + ": 3";
        }
    }
}
