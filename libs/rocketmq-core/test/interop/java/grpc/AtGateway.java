import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * The scenes of Sdk with TLS and a user, and every kind of message in one topic. Then it sends each line of its input to the topic "stream".
 * Arguments: endpoints, user, password. node-sdk.mjs of rocketmq-grpc does the same.
 */
public final class AtGateway extends Sdk {
    private final Producer producer;

    private AtGateway(String[] args) throws Exception {
        super(ClientConfiguration.newBuilder().setEndpoints(args[0]).setCredentialProvider(new StaticSessionCredentialsProvider(args[1], args[2])));
        producer = sdk.newProducerBuilder().setClientConfiguration(config).setTopics("kinds", "stream")
            .setTransactionChecker(half -> text(half).equals("checked") ? TransactionResolution.COMMIT : TransactionResolution.UNKNOWN).build();
    }

    public static void main(String[] args) {
        try {
            AtGateway at = new AtGateway(args);
            List<Callable<Void>> scenes = List.of(at::listen, at::kinds, at::simple, () -> at.push("push", null), () -> at.push("fifo", "order-7"));
            for (Future<Void> scene : Executors.newCachedThreadPool().invokeAll(scenes)) {
                scene.get();
            }
            System.out.println("done");
            for (Scanner input = new Scanner(System.in); input.hasNextLine();) {
                at.stream(input.nextLine());
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private Void listen() throws Exception {
        FilterExpression all = FilterExpression.SUB_ALL;
        sdk.newPushConsumerBuilder().setClientConfiguration(config).setConsumerGroup("listening")
            .setSubscriptionExpressions(Map.of("kinds", all, "stream", all, "mixed", all)).setMessageListener(message -> {
                String fields = String.join(" ", message.getMessageId().toString(), message.getTag().orElse(""), String.join(",", message.getKeys()),
                    message.getProperties().get("colour"));
                System.out.println(message.getTopic() + " " + (message.getTopic().equals("mixed") ? fields : text(message)));
                return ConsumeResult.SUCCESS;
            }).build();
        return null;
    }

    private Void kinds() throws Exception {
        System.out.println("id " + producer.send(message("mixed", "{}").setTag("T").setKeys("sdk").addProperty("colour", "red").build()).getMessageId());
        producer.send(message("kinds", "ordered").setMessageGroup("g").build());
        producer.send(message("kinds", "priority").setPriority(2).build());
        producer.send(message("kinds", "delayed").setDeliveryTimestamp(System.currentTimeMillis() + 1000).build());
        long later = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
        producer.recallMessage("kinds", producer.send(message("kinds", "recalled").setDeliveryTimestamp(later).build()).getRecallHandle());
        half("rolled-back").rollback();
        half("committed").commit();
        half("checked");
        return null;
    }

    private Transaction half(String body) throws Exception {
        Transaction transaction = producer.beginTransaction();
        producer.send(message("kinds", body).build(), transaction);
        return transaction;
    }

    private void stream(String body) {
        try {
            producer.send(message("stream", body).build());
            System.out.println("sent " + body);
        } catch (ClientException | RuntimeException e) {
            System.out.println("failed " + body + " " + e);
        }
    }
}
