import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Consumes through a proxy with Apache's SDK for gRPC. Each scene has a topic and a group of its name, and prints "scene body attempt" for each delivery.
 * The body of a message says what a listener does with it: "fail-once" and "fail-always" fail, any other succeeds.
 */
public class Sdk {
    static final Duration FOR_GOOD = Duration.ofHours(1);

    final ClientServiceProvider sdk = ClientServiceProvider.loadService();
    final ClientConfiguration config;
    private final Producer producer;

    Sdk(ClientConfigurationBuilder connection) throws Exception {
        config = connection.setRequestTimeout(Duration.ofSeconds(60)).build();
        producer = sdk.newProducerBuilder().setClientConfiguration(config).setTopics("simple", "push", "fifo").build();
    }

    public static void main(String[] args) {
        try {
            Sdk sdk = new Sdk(ClientConfiguration.newBuilder().setEndpoints(args[0]).enableSsl(false));
            List<Callable<Void>> scenes = List.of(sdk::simple, () -> sdk.push("push", null), () -> sdk.push("fifo", "order-7"));
            for (Future<Void> scene : Executors.newCachedThreadPool().invokeAll(scenes)) {
                scene.get();
            }
            // The clients stay open for the acknowledgements that are under way, until the test ends the process.
            System.out.println("done");
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    /** Acknowledges one message after extending its time, and lets the time of the other run out. */
    Void simple() throws Exception {
        send("simple", null, "extended", "expired");
        producer.send(message("simple", "filtered").setTag("other").build());
        SimpleConsumer consumer = sdk.newSimpleConsumerBuilder().setClientConfiguration(config).setConsumerGroup("simple")
            .setAwaitDuration(Duration.ofSeconds(5)).setSubscriptionExpressions(subscription("simple")).build();
        for (MessageView message : receive(consumer, 2)) {
            if (text(message).equals("extended")) {
                consumer.changeInvisibleDuration(message, FOR_GOOD.plus(FOR_GOOD));
                consumer.ack(message);
            } else {
                consumer.changeInvisibleDuration(message, Duration.ofMillis(100));
            }
        }
        consumer.ack(receive(consumer, 1).get(0));
        return null;
    }

    /** The group allows one retry, so there are six deliveries and one dead letter. */
    Void push(String scene, String messageGroup) throws Exception {
        send(scene, messageGroup, "first", "fail-once", "fail-always", "last");
        CountDownLatch deliveries = new CountDownLatch(6);
        sdk.newPushConsumerBuilder().setClientConfiguration(config).setConsumerGroup(scene).setSubscriptionExpressions(subscription(scene))
            .setMessageListener(message -> {
                show(scene, message);
                deliveries.countDown();
                boolean fails = text(message).equals("fail-always") || text(message).equals("fail-once") && message.getDeliveryAttempt() == 1;
                return fails ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
            }).build();
        deliveries.await();
        return null;
    }

    private void send(String topic, String messageGroup, String... bodies) throws Exception {
        for (String body : bodies) {
            MessageBuilder message = message(topic, body).setTag("wanted");
            producer.send((messageGroup == null ? message : message.setMessageGroup(messageGroup)).build());
        }
    }

    MessageBuilder message(String topic, String body) {
        return sdk.newMessageBuilder().setTopic(topic).setKeys(body).setBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, FilterExpression> subscription(String topic) {
        return Map.of(topic, new FilterExpression("wanted"));
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int count) throws Exception {
        List<MessageView> messages = new ArrayList<>();
        while (messages.size() < count) {
            messages.addAll(consumer.receive(32, FOR_GOOD));
        }
        messages.forEach(message -> show("simple", message));
        return messages;
    }

    static void show(String scene, MessageView message) {
        System.out.println(scene + " " + text(message) + " " + message.getDeliveryAttempt());
    }

    static String text(MessageView message) {
        return StandardCharsets.UTF_8.decode(message.getBody()).toString();
    }
}
