import java.util.Map;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.admin.OffsetWrapper;
import org.apache.rocketmq.common.admin.TopicOffset;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.protocol.body.Connection;
import org.apache.rocketmq.common.protocol.route.BrokerData;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Makes the calls of rocketmq-exporter for one topic and its groups, through the library that the exporter uses: rocketmq-tools 4.9. */
public final class Scrape {
    private static final long TIMEOUT_MS = 60_000;

    private Scrape() {
    }

    public static void main(String[] args) {
        // The threads of the clients would keep the process alive after an exception.
        try {
            scrape(args[0]);
            System.exit(0);
        } catch (Exception error) {
            error.printStackTrace(System.out);
            System.exit(1);
        }
    }

    private static void scrape(String topic) throws Exception {
        DefaultMQAdminExt admin = new DefaultMQAdminExt(TIMEOUT_MS);
        admin.start();
        DefaultMQPullConsumer reader = new DefaultMQPullConsumer(MixAll.TOOLS_CONSUMER_GROUP);
        reader.start();
        BrokerData broker = admin.examineBrokerClusterInfo().getBrokerAddrTable().values().iterator().next();
        String address = broker.selectBrokerAddr();
        show("listed", admin.fetchAllTopicList().getTopicList().contains(topic));
        show("stored", admin.examineTopicStats(topic).getOffsetTable().values().stream().mapToLong(TopicOffset::getMaxOffset).sum());
        show("producers", admin.getAllProducerInfo(address).getData() != null);
        show("figures", admin.fetchBrokerRuntimeStats(address).getTable().containsKey("getMessageEntireTimeMax"));
        showRates(admin, address, broker.getCluster(), "BROKER_PUT_NUMS", "BROKER_GET_NUMS");
        showRates(admin, address, topic, "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE");
        for (String group : admin.queryTopicConsumeByWho(topic).getGroupList()) {
            showRates(admin, address, topic + "@" + group, "GROUP_GET_NUMS", "GROUP_GET_SIZE", "SNDBCK_PUT_NUMS");
            for (Connection member : admin.examineConsumerConnectionInfo(group).getConnectionSet()) {
                show("member", admin.getConsumerRunningInfo(group, member.getClientId(), false).getStatusTable().containsKey(topic));
            }
            for (Map.Entry<MessageQueue, OffsetWrapper> queue : admin.examineConsumeStats(group, topic).getOffsetTable().entrySet()) {
                if (queue.getValue().getBrokerOffset() > 0) {
                    show("oldest", reader.pull(queue.getKey(), "*", 0, 1, TIMEOUT_MS).getPullStatus());
                }
            }
        }
    }

    private static void showRates(DefaultMQAdminExt admin, String address, String key, String... names) throws Exception {
        for (String name : names) {
            show(name, admin.viewBrokerStatsData(address, name, key).getStatsMinute().getSum() >= 0);
        }
    }

    private static void show(String name, Object value) {
        System.out.println(name + " " + value);
    }
}
