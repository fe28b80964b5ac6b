package shop;

import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.spring.core.RocketMQLocalRequestCallback;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQMessageConverter;
import org.springframework.messaging.support.MessageBuilder;

/** A service on rocketmq-spring that shares its topics with a Nest application. */
public class Neighbour {
    private static final int TIMEOUT_MS = 60_000;
    private static final CompletableFuture<String> ANSWER = new CompletableFuture<>();

    public static void main(String[] args) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("neighbour");
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setMqClientApiTimeout(TIMEOUT_MS);
        RocketMQTemplate template = new RocketMQTemplate();
        template.setProducer(producer);
        template.setMessageConverter(new RocketMQMessageConverter().getMessageConverter());
        template.afterPropertiesSet();
        // The request comes first, because the client confirms a reply only after its callback, and an exit would cut that confirmation off.
        template.sendAndReceive("prices", "tea", new Answer(), "tea", TIMEOUT_MS);
        System.out.println("answer " + ANSWER.get());
        for (int id = 0; id < 8; id++) {
            String key = String.valueOf(id);
            String event = "created " + id;
            template.syncSendOrderly("keyless", event, key);
            template.syncSendOrderly("keyed", MessageBuilder.withPayload(event).setHeader("queueKey", key).build(), key);
        }
        split(producer);
        System.exit(0);
    }

    /** Sends the received object once for each line, which keeps its id and its properties. */
    @SuppressWarnings("deprecation")
    private static void split(DefaultMQProducer producer) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("splitter");
        consumer.start();
        for (MessageQueue queue : consumer.fetchSubscribeMessageQueues("orders")) {
            if (consumer.maxOffset(queue) == 0) {
                continue;
            }
            MessageExt order = consumer.pull(queue, "*", 0, 1).getMsgFoundList().get(0);
            for (int line = 1; line <= 3; line++) {
                order.setTopic("lines");
                order.setBody(String.valueOf(line).getBytes());
                producer.send(order);
            }
        }
    }

    private static final class Answer implements RocketMQLocalRequestCallback<String> {
        @Override
        public void onSuccess(String answer) {
            ANSWER.complete(answer);
        }

        @Override
        public void onException(Throwable error) {
            ANSWER.complete(error.toString());
        }
    }
}
