import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/** For each line "endpoint count openCalls" of its input, sends, receives and acknowledges that many messages of 1 KiB with Apache's SDK, and prints "done". */
public final class SdkLoad {
    private static final int PORTION = 2000;
    private static final Semaphore places = new Semaphore(0);

    private final ClientServiceProvider sdk = ClientServiceProvider.loadService();
    private final Producer producer;
    private final SimpleConsumer consumer;

    public static void main(String[] args) {
        Map<String, SdkLoad> loads = new HashMap<>();
        try (Scanner input = new Scanner(System.in)) {
            while (input.hasNext()) {
                String endpoint = input.next();
                if (!loads.containsKey(endpoint)) {
                    loads.put(endpoint, new SdkLoad(endpoint));
                }
                loads.get(endpoint).run(input.nextInt(), input.nextInt());
            }
        } catch (Exception e) {
            fail(e);
        }
    }

    private SdkLoad(String endpoint) throws Exception {
        var config = ClientConfiguration.newBuilder().setEndpoints(endpoint).enableSsl(false).setRequestTimeout(Duration.ofSeconds(60)).build();
        producer = sdk.newProducerBuilder().setClientConfiguration(config).setTopics("bench").build();
        consumer = sdk.newSimpleConsumerBuilder().setClientConfiguration(config).setConsumerGroup("bench")
            .setAwaitDuration(Duration.ofSeconds(5)).setSubscriptionExpressions(Map.of("bench", FilterExpression.SUB_ALL)).build();
    }

    /** In portions, so that a long warm-up mixes the calls as a round does. */
    private void run(int count, int openCalls) throws Exception {
        places.release(openCalls);
        for (int first = 0; first < count; first += PORTION) {
            int size = Math.min(PORTION, count - first);
            for (int at = first; at < first + size; at++) {
                var message = sdk.newMessageBuilder().setTopic("bench").setTag("paid").setKeys("order-" + at)
                    .addProperty("tenant", "t".repeat(1 + at % 20)).setBody(new byte[1024]).build();
                begin(() -> producer.sendAsync(message));
            }
            while (size > 0) {
                for (var message : consumer.receive(32, Duration.ofMinutes(10))) {
                    begin(() -> consumer.ackAsync(message));
                    size--;
                }
            }
        }
        places.acquire(openCalls);
        System.out.println("done");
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
