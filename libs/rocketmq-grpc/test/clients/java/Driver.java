import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/** Drives any release of the Java SDK by the commands that ../driver.ts describes. */
public final class Driver {
    private final ClientServiceProvider sdk = ClientServiceProvider.loadService();
    private final Map<String, Producer> producers = new HashMap<>();
    private final ClientConfiguration config;
    private PushConsumer consumer;

    private Driver(String endpoint, String user, String password) {
        config = ClientConfiguration.newBuilder().setEndpoints(endpoint).setRequestTimeout(Duration.ofSeconds(20))
            .setCredentialProvider(new StaticSessionCredentialsProvider(user, password)).build();
    }

    public static void main(String[] args) {
        Driver driver = new Driver(args[0], args[1], args[2]);
        for (Scanner input = new Scanner(System.in); input.hasNextLine();) {
            String[] words = input.nextLine().split(" ");
            try {
                switch (words[0]) {
                    case "send" -> driver.send(words[1], words[2], words[3]);
                    case "consume" -> driver.consume(words[1], words[2], words[3]);
                    default -> driver.consumer.close();
                }
                System.out.println("result ok");
            } catch (Exception e) {
                System.out.println("result " + e + " " + e.getCause());
            }
        }
    }

    private Producer producer(String topic) throws Exception {
        if (!producers.containsKey(topic)) {
            producers.put(topic, sdk.newProducerBuilder().setClientConfiguration(config).setTopics(topic)
                .setTransactionChecker(half -> text(half).equals("rollback") ? TransactionResolution.ROLLBACK : TransactionResolution.COMMIT).build());
        }
        return producers.get(topic);
    }

    private void send(String topic, String kind, String body) throws Exception {
        Producer producer = producer(topic);
        var message = sdk.newMessageBuilder().setTopic(topic).setTag("A").setKeys("key").addProperty("colour", "红")
            .setBody(body.getBytes(StandardCharsets.UTF_8));
        switch (kind) {
            case "FIFO" -> message.setMessageGroup("one");
            case "DELAY" -> message.setDeliveryTimestamp(System.currentTimeMillis() + 2000);
            // By reflection, because 5.0 lacks the method.
            case "PRIORITY" -> MessageBuilder.class.getMethod("setPriority", int.class).invoke(message, 1);
            default -> { }
        }
        if (!kind.equals("TRANSACTION")) {
            producer.send(message.build());
            return;
        }
        var transaction = producer.beginTransaction();
        producer.send(message.build(), transaction);
        if (body.equals("commit")) {
            transaction.commit();
        } else if (body.equals("rollback")) {
            transaction.rollback();
        }
    }

    private void consume(String topic, String mode, String expression) throws Exception {
        var filter = new FilterExpression(expression, mode.equals("SQL") ? FilterExpressionType.SQL92 : FilterExpressionType.TAG);
        consumer = sdk.newPushConsumerBuilder().setClientConfiguration(config).setConsumerGroup(topic)
            .setSubscriptionExpressions(Map.of(topic, filter)).setMessageListener(message -> {
                String body = text(message);
                String keys = String.join(" ", message.getKeys());
                System.out.println(String.join(" ", topic, body, message.getTag().orElse(""), keys, message.getProperties().get("colour")));
                boolean fails = body.equals("fail-always") || body.equals("fail-once") && message.getDeliveryAttempt() == 1;
                return fails ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
            }).build();
    }

    private static String text(MessageView message) {
        return StandardCharsets.UTF_8.decode(message.getBody()).toString();
    }
}
