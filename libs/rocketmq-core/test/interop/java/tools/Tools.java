import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.remoting.netty.NettyEvent;
import org.apache.rocketmq.remoting.netty.NettyEventType;
import org.apache.rocketmq.remoting.netty.NettyRemotingAbstract;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * Runs mqadmin commands one after another in one process: a line of blank-separated, URL-encoded arguments in; what the command prints, then
 * "end of command", out. The commands give their calls three to five seconds, of which the first one would spend most on loading classes: that is one
 * that nobody looks at.
 */
public final class Tools {
    private Tools() {
    }

    /** A 5.x client that shuts down waits up to three seconds for its event thread. An idle event, which clients ignore, ends the wait. */
    private static void keepEventThreadsAwake() throws ReflectiveOperationException {
        Field table = MQClientManager.class.getDeclaredField("factoryTable");
        table.setAccessible(true);
        Map<?, ?> clients = (Map<?, ?>) table.get(MQClientManager.getInstance());
        Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
            for (Object client : clients.values()) {
                Object remoting = ((MQClientInstance) client).getMQClientAPIImpl().getRemotingClient();
                ((NettyRemotingAbstract) remoting).putNettyEvent(new NettyEvent(NettyEventType.IDLE, "", null));
            }
        }, 0, 20, TimeUnit.MILLISECONDS);
    }

    /** Some commands keep their client after its shutdown and would fail the second time. main0 makes new ones, but takes the first in its list. */
    private static void forgetCommands() throws ReflectiveOperationException {
        for (Field field : MQAdminStartup.class.getDeclaredFields()) {
            if (field.getType() == List.class) {
                field.setAccessible(true);
                ((List<?>) field.get(null)).clear();
            }
        }
    }

    /** A client's other threads log too, for example a heartbeat that its shutdown cuts off. That is no output of the command. */
    private static void printOnlyThisThread() {
        Thread own = Thread.currentThread();
        PrintStream out = System.out;
        System.setOut(new PrintStream(new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (Thread.currentThread() == own) {
                    out.write(bytes, offset, length);
                }
            }
        }));
        System.setErr(System.out);
    }

    public static void main(String[] args) throws Exception {
        printOnlyThisThread();
        if (Boolean.getBoolean("tools.quickShutdown")) {
            keepEventThreadsAwake();
        }
        MQAdminStartup.main0(new String[] {"clusterList"}, null);
        System.out.println("ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null && !line.equals("quit"); line = input.readLine()) {
            String[] words = line.split(" ");
            for (int i = 0; i < words.length; i++) {
                words[i] = URLDecoder.decode(words[i], "UTF-8");
            }
            forgetCommands();
            MQAdminStartup.main0(words, null);
            System.out.println();
            System.out.println("end of command");
        }
        System.exit(0);
    }
}
