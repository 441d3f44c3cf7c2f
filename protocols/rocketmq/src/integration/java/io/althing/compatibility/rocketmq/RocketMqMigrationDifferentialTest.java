package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicSession.TIMEOUT_MILLIS;
import static io.althing.compatibility.rocketmq.MigrateFromRocketMqTest.migrate;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.rocketmq.BrokerContent.Group;
import io.althing.compatibility.rocketmq.BrokerContent.Kind;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.OffsetNotFoundException;
import org.apache.rocketmq.client.impl.CommunicationMode;
import org.apache.rocketmq.client.impl.consumer.PullResultExt;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetRequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Writes generated topics, groups and messages into RocketMQ 5, and copies them with `ctl migrate
/// from rocketmq` into two clusters: from the running broker, and from its folder `store`. When the
/// delayed messages and retries have become due, the classic client must read the same from all
/// three systems.
@Tag("thorough")
class RocketMqMigrationDifferentialTest {
    private static final int TOPICS = 16;
    private static final String SOURCE_OFFSET = "rocketmq.source-offset";

    /// The files of the commit log are small, so that the messages fill several.
    private static final String BROKER_SETTINGS = """
            autoCreateTopicEnable=false
            recallMessageEnable=true
            mappedFileSizeCommitLog=1048576
            mappedFileSizeConsumeQueue=20000
            maxHashSlotNum=10000
            maxIndexNum=100000
            diskMaxUsedSpaceRatio=95
            brokerFastFailureEnable=false
            osPageCacheBusyTimeOutMills=60000
            """;

    private static final String INTENDED = """
            # RocketMQ notes in these properties how it has moved a delayed message or a transaction through its
            # internal topics. The cluster has no such topics. The time of the delivery is compared instead.
            /properties/(REAL_TOPIC|REAL_QID|DELAY|TRAN_MSG|PGROUP): original <[^>]*>, ours <null>
            /properties/TIMER_(DELAY_MS|DELIVER_MS|OUT_MS|ENQUEUE_MS|DEQUEUE_MS|ROLL_TIMES): .* ours <null>

            # These properties describe the old broker: whether it had to wait for its disk, its region, and its traces.
            /properties/(WAIT|MSG_REGION|TRACE_ON): original <\\w+>, ours <null>

            # The id of a retry's origin names a position in the old broker's commit log, which no longer exists. The
            # cluster returns the id that the producer has given to the message.
            /(retries|deadLetters)/.*/properties/ORIGIN_MESSAGE_ID: original <\\p{XDigit}{32}>, ours <\\p{XDigit}{32,}>

            # The cluster names itself in every message. RocketMQ omits the name in some.
            /properties/CLUSTER: original <null>, ours <DefaultCluster>

            # Spaces separate the keys. The cluster stores the keys as a list, and so keeps no spaces around them.
            /properties/KEYS: original (<( a|a )>, ours <a>|< >, ours <null>)

            # A FIFO topic of the cluster orders by key. A message without a key gets that of its queue, and so keeps
            # its order.
            ^(server|files)-fifo .*/properties/__SHARDINGKEY: original <null>, ours <queue-\\d+>

            # A FIFO topic of the cluster accepts no delayed messages. The command keeps the messages, and reports
            # that the topic loses its type.
            -delayed-fifo .* /topic/isFifo: original <true>, ours <false>
            """;

    @TempDir
    Path folder;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void consumersContinueInTheClusterAsTheyWouldInRocketMq() {
        Differential.inBatches(BrokerContent::generate, TOPICS, this::compareBothWays)
                .allowing(ListedDifferences.parse(INTENDED))
                .check(TOPICS);
    }

    private List<List<Difference>> compareBothWays(List<BrokerContent> all) throws Exception {
        Path home = Files.createTempDirectory(folder, "broker");
        try (var fromServer = new RocketMqCluster(1, false);
                var fromFiles = new RocketMqCluster(1, false);
                var real = RealBroker.start("rocketmq", BROKER_SETTINGS, home);
                var clients = new ClassicClients(real.endpoints().getFirst())) {
            String broker = real.endpoints().getLast();
            var writer = new ContentWriter(clients, broker);
            List<BrokerContent> refused = BrokerContent.refused();
            long startNanos = System.nanoTime();
            writer.writePast(Stream.concat(refused.stream(), all.stream()).toList());
            for (BrokerContent each : refused) {
                String others = names(refused.stream().filter(other -> other != each));
                assertThat(migrate(1, fromServer, "--from", real.endpoints().getFirst(), "--skip", others))
                        .contains(each.name(), "nothing was written");
            }
            // No message may become due while the command reads the broker, so a slow machine needs a longer delay.
            long delayMillis = writer.choosePendingDelay(Duration.ofNanos(3 * (System.nanoTime() - startNanos)))
                    .toMillis();
            long firstDueMillis = System.currentTimeMillis() + delayMillis;
            writer.writePending(all);
            var reader = new Reader(writer, broker, firstDueMillis, System.currentTimeMillis() + delayMillis);

            String skipped = names(refused.stream());
            copy(all, fromServer, "--from", real.endpoints().getFirst(), "--skip", skipped);
            real.stop(1);
            assertThat(System.currentTimeMillis())
                    .as("the machine is fast enough to stop the broker before the pending messages are due")
                    .isLessThan(firstDueMillis);
            copy(all, fromFiles, home.resolve("store").toString(), "--skip", skipped);
            real.restart(1);
            ContentWriter.await("RocketMQ delivers the pending messages", writer::hasAll);

            List<List<Difference>> found = new ArrayList<>();
            for (BrokerContent content : all) {
                Map<String, Object> expected = reader.read(broker, content);
                var differences = new ArrayList<Difference>();
                for (var cluster : List.of(fromServer, fromFiles)) {
                    String way = cluster == fromServer ? "server" : "files";
                    differences.addAll(Difference.between(
                            way
                                    + (content.losesOrder() ? "-delayed" : "")
                                    + (content.isFifo() ? "-fifo " : " ")
                                    + content.name(),
                            expected,
                            reader.readWhenDue(cluster.nameServers(), content, expected)));
                }
                found.add(differences);
            }
            return found;
        }
    }

    private static String names(Stream<BrokerContent> topics) {
        return topics.map(BrokerContent::name).collect(Collectors.joining(","));
    }

    /// Runs the command, and checks that it counts the delayed messages and what it leaves out.
    private static void copy(List<BrokerContent> all, RocketMqCluster target, String... source) {
        long lost = all.stream().mapToLong(BrokerContent::lostSettings).sum();
        long delayed = all.stream()
                .mapToLong(each -> each.delayed() + each.count(Kind.PENDING_RETRY))
                .sum();
        assertThat(migrate(lost == 0 ? 0 : 3, target, source))
                .containsPattern("delayed messages +" + delayed + " ")
                .containsPattern(
                        lost == 0 ? "items of the source are equal" : "\\b" + lost + " items of the source are left");
    }

    /// Reads what consumers would receive, with the same requests from RocketMQ and from a cluster.
    private static final class Reader {
        /// RocketMQ's timers have a precision of a second.
        private static final long EARLY_MILLIS_MAX = 2_000;

        /// This is less than the 30 s between two delay levels, and leaves time for a restart of the broker.
        private static final long LATE_MILLIS_MAX = 25_000;

        private final ContentWriter writer;
        private final String broker;
        private final long firstDueMillis;
        private final long lastDueMillis;

        /// The end of each of RocketMQ's queues at the time of the migration.
        private final Map<String, Long> oldEnds = new HashMap<>();

        Reader(ContentWriter writer, String broker, long firstDueMillis, long lastDueMillis) throws Exception {
            this.writer = writer;
            this.broker = broker;
            this.firstDueMillis = firstDueMillis;
            this.lastDueMillis = lastDueMillis;
            for (var topic : writer.topics().entrySet()) {
                for (int queue = 0; queue < topic.getValue(); queue++) {
                    oldEnds.put(topic.getKey() + "/" + queue, writer.end(broker, topic.getKey(), queue));
                }
            }
        }

        /// Reads from a cluster once it has delivered as many pending messages as RocketMQ, or they are late.
        Map<String, Object> readWhenDue(String address, BrokerContent content, Map<String, Object> original) {
            Map<String, Object> found = new TreeMap<>();
            ContentWriter.await("the cluster can be read", () -> {
                boolean isLate = System.currentTimeMillis() > lastDueMillis + LATE_MILLIS_MAX;
                found.putAll(read(address, content));
                return isLate || countPending(found) >= countPending(original);
            });
            return found;
        }

        private static long countPending(Object tree) {
            return switch (tree) {
                case Map<?, ?> map when map.containsKey("isOnTime") -> 1;
                case Map<?, ?> map -> countPending(map.values());
                case Collection<?> parts ->
                    parts.stream().mapToLong(Reader::countPending).sum();
                default -> 0;
            };
        }

        /// Reads a topic, its groups, and their retries and dead letters.
        Map<String, Object> read(String address, BrokerContent content) throws Exception {
            Map<String, Object> all = new TreeMap<>(Map.of("topic", topic(address, content.name(), content.groups())));
            for (Group group : content.groups()) {
                var settings = writer.api.getSubscriptionGroupConfig(address, group.name(), TIMEOUT_MILLIS);
                all.put(
                        "group" + content.groups().indexOf(group),
                        Map.of(
                                "retries",
                                settings.getRetryMaxTimes(),
                                "isOrdered",
                                settings.isConsumeMessageOrderly()));
                if (writer.topics().containsKey("%RETRY%" + group.name())) {
                    all.put("retries", topic(address, "%RETRY%" + group.name(), List.of(group)));
                }
                if (writer.topics().containsKey("%DLQ%" + group.name())) {
                    String name = address.equals(broker) ? "%DLQ%" + group.name() : group.name() + ".old-dead-letters";
                    all.put("deadLetters", topic(address, name, List.of()));
                }
            }
            return all;
        }

        /// Reads each queue from the offset of its slowest group.
        private Map<String, Object> topic(String address, String topic, List<Group> groups) throws Exception {
            var settings = writer.api.getTopicConfig(address, topic, TIMEOUT_MILLIS);
            List<Object> queues = new ArrayList<>();
            for (int queue = 0; queue < settings.getReadQueueNums(); queue++) {
                List<Long> offsets = new ArrayList<>();
                for (Group group : groups) {
                    offsets.add(committed(address, group.name(), topic, queue));
                }
                long start = offsets.stream().min(Long::compare).orElse(0L);
                List<Object> copied = new ArrayList<>();
                // Messages that become due at about the same time have no defined order.
                Map<String, List<Object>> later = new TreeMap<>();
                for (MessageExt message : pull(address, topic, queue, start)) {
                    Map<String, Object> fields = fields(address, message);
                    if (fields.containsKey("oldOffset")) {
                        copied.add(fields);
                    } else {
                        later.computeIfAbsent(message.getProperty("UNIQ_KEY"), _ -> new ArrayList<>())
                                .add(fields);
                    }
                }
                queues.add(Map.of(
                        "copied", copied,
                        "later", List.copyOf(later.values()),
                        "consumedByGroups",
                                offsets.stream().map(each -> each - start).toList()));
            }
            return Map.of("queues", queues, "isFifo", settings.getAttributes().containsValue("FIFO"));
        }

        private Map<String, Object> fields(String address, MessageExt message) {
            Map<String, String> properties = new TreeMap<>(message.getProperties());
            Map<String, Object> fields = new TreeMap<>(Map.of(
                    "body", message.getBody().length + " bytes with the CRC " + UtilAll.crc32(message.getBody()),
                    "flag", message.getFlag(),
                    "born", message.getBornTimestamp(),
                    "retries", message.getReconsumeTimes(),
                    "properties", properties));
            if (properties.remove(SOURCE_OFFSET) instanceof String offset) {
                fields.put("oldOffset", Long.valueOf(offset));
            } else if (address.equals(broker)
                    && message.getQueueOffset() < oldEnds.get(message.getTopic() + "/" + message.getQueueId())) {
                fields.put("oldOffset", message.getQueueOffset());
            } else {
                long millis = message.getStoreTimestamp();
                fields.put(
                        "isOnTime",
                        millis >= firstDueMillis - EARLY_MILLIS_MAX && millis <= lastDueMillis + LATE_MILLIS_MAX);
            }
            return fields;
        }

        private long committed(String address, String group, String topic, int queue) throws Exception {
            var query = new QueryConsumerOffsetRequestHeader();
            query.setConsumerGroup(group);
            query.setTopic(topic);
            query.setQueueId(queue);
            try {
                return writer.api.queryConsumerOffset(address, query, TIMEOUT_MILLIS);
            } catch (OffsetNotFoundException _) {
                return 0;
            }
        }

        private List<MessageExt> pull(String address, String topic, int queue, long start) throws Exception {
            var request = new PullMessageRequestHeader();
            request.setConsumerGroup("TOOLS_CONSUMER");
            request.setTopic(topic);
            request.setQueueId(queue);
            request.setMaxMsgNums(32);
            request.setSysFlag(PullSysFlag.buildSysFlag(false, false, true, false));
            request.setCommitOffset(0L);
            request.setSuspendTimeoutMillis(0L);
            request.setSubscription("*");
            request.setSubVersion(0L);
            request.setExpressionType("TAG");
            List<MessageExt> messages = new ArrayList<>();
            long end = writer.end(address, topic, queue);
            for (long next = start; next < end; ) {
                request.setQueueOffset(next);
                var result = (PullResultExt)
                        writer.api.pullMessage(address, request, TIMEOUT_MILLIS, CommunicationMode.SYNC, null);
                messages.addAll(MessageDecoder.decodes(ByteBuffer.wrap(result.getMessageBinary())));
                next = result.getNextBeginOffset();
            }
            return messages;
        }
    }
}
