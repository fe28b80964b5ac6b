import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;

/** For each line "endpoint count" of its input, sends, receives and acknowledges that many messages of 1 KiB with Apache's SDK, and prints "done". */
public final class SdkLoad {
    private static final int OPEN_CALLS = 64;
    private static final Semaphore places = new Semaphore(OPEN_CALLS);

    public static void main(String[] args) {
        try (Scanner input = new Scanner(System.in)) {
            while (input.hasNext()) {
                run(input.next(), input.nextInt());
            }
        } catch (Exception e) {
            fail(e);
        }
    }

    private static void run(String endpoint, int count) throws Exception {
        var sdk = ClientServiceProvider.loadService();
        var config = ClientConfiguration.newBuilder().setEndpoints(endpoint).enableSsl(false).setRequestTimeout(Duration.ofSeconds(60)).build();
        try (var producer = sdk.newProducerBuilder().setClientConfiguration(config).setTopics("bench").build();
             var consumer = sdk.newSimpleConsumerBuilder().setClientConfiguration(config).setConsumerGroup("bench")
                 .setAwaitDuration(Duration.ofSeconds(5)).setSubscriptionExpressions(Map.of("bench", FilterExpression.SUB_ALL)).build()) {
            for (int at = 0; at < count; at++) {
                var message = sdk.newMessageBuilder().setTopic("bench").setTag("paid").setKeys("order-" + at)
                    .addProperty("tenant", "t".repeat(1 + at % 20)).setBody(new byte[1024]).build();
                begin(() -> producer.sendAsync(message));
            }
            for (int left = count; left > 0;) {
                for (var message : consumer.receive(32, Duration.ofMinutes(10))) {
                    begin(() -> consumer.ackAsync(message));
                    left--;
                }
            }
            places.acquire(OPEN_CALLS);
            places.release(OPEN_CALLS);
            System.out.println("done");
        }
    }

    private static void begin(Callable<CompletableFuture<?>> call) throws Exception {
        places.acquire();
        call.call().whenComplete((result, error) -> {
            if (error != null) {
                fail(error);
            }
            places.release();
        });
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
