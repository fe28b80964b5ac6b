import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/** Sends one message after the other, and prints when each acknowledged send began. Arguments: name servers, topic, pollNameServerInterval. */
public final class Probe {
    public static void main(String[] args) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("probe");
        producer.setNamesrvAddr(args[0]);
        producer.setPollNameServerInterval(Integer.parseInt(args[2]));
        producer.start();
        while (true) {
            long beganMs = System.currentTimeMillis();
            try {
                if (producer.send(new Message(args[1], new byte[100])).getSendStatus() == SendStatus.SEND_OK) {
                    System.out.println("acknowledged " + beganMs);
                }
            } catch (Exception expected) {
                // The set has no master.
            }
            Thread.sleep(50);
        }
    }
}
