package io.althing.cli.migrate.rocketmq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.rocketmq.SourceBroker.Settings;
import io.althing.client.messaging.GroupSettings;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The topics and groups of all brokers, under the names that they get in the cluster.
final class SourceCatalog {
    static final String RETRIES = "%RETRY%";

    private static final String DEAD_LETTERS = "%DLQ%";
    private static final int INHERITED = 1;
    private static final int READ = 4;
    private static final int READ_WRITE = 6;
    private static final Pattern OWN_GROUP = Pattern.compile(
            "TOOLS_CONSUMER|FILTERSRV_CONSUMER|SELF_TEST_C_GROUP|CID_(ONS|RMQ_SYS_|SYS_|DefaultHeart).*");
    private static final Pattern OWN_TOPIC = Pattern.compile("TBW102|SELF_TEST_TOPIC|BenchmarkTest|OFFSET_MOVED_EVENT"
            + "|SCHEDULE_TOPIC_XXXX|TRANS_CHECK_MAX_TIME_TOPIC|CHECKPOINT_TOPIC|(?i:rmq_sys_).*"
            + "|DefaultHeartBeatSyncerTopic");

    /// A queue with the offsets of the groups that read it.
    record ReadQueue(SourceQueue queue, Map<String, Long> offsets) {}

    /// The queues of each topic. A topic's list has the queues of all brokers, one broker after
    /// another.
    final SortedMap<String, List<ReadQueue>> topics = new TreeMap<>();

    final Set<String> orderedTopics = new HashSet<>();
    final SortedMap<String, GroupSettings> groups = new TreeMap<>();

    private final Inventory inventory;
    private final Set<String> skipped;

    SourceCatalog(Inventory inventory, Set<String> skipped) {
        this.inventory = inventory;
        this.skipped = skipped;
    }

    void add(SourceBroker broker) throws IOException {
        try {
            for (var group : broker.settings(Settings.GROUPS).properties()) {
                if (!OWN_GROUP.matcher(group.getKey()).matches()) {
                    groups.putIfAbsent(group.getKey(), group(group.getKey(), JsonTrees.asObject(group.getValue())));
                    reportLostSettings(group.getKey(), JsonTrees.asObject(group.getValue()));
                }
            }
            var offsets = new HashMap<String, Map<String, ObjectNode>>();
            for (var each : broker.settings(Settings.OFFSETS).properties()) {
                String[] topicAndGroup = each.getKey().split("@", 2);
                if (topicAndGroup.length == 2 && groups.containsKey(topicAndGroup[1])) {
                    offsets.computeIfAbsent(topicAndGroup[0], _ -> new TreeMap<>())
                            .put(topicAndGroup[1], JsonTrees.asObject(each.getValue()));
                }
            }
            for (var topic : broker.settings(Settings.TOPICS).properties()) {
                add(
                        broker,
                        topic.getKey(),
                        JsonTrees.asObject(topic.getValue()),
                        offsets.getOrDefault(topic.getKey(), Map.of()));
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IOException("the settings of " + broker.name() + " are damaged: " + e.getMessage(), e);
        }
    }

    private static GroupSettings group(String name, ObjectNode settings) {
        var group = GroupSettings.of(name)
                .maxAttempts(Math.clamp(number(settings, "retryMaxTimes", 16) + 1, 1, Integer.MAX_VALUE));
        return JsonTrees.write(settings.get("consumeMessageOrderly")).equals("true") ? group.ordered() : group;
    }

    /// Reports the settings of a group that the migration cannot copy.
    private void reportLostSettings(String group, ObjectNode settings) {
        if (JsonTrees.write(settings.get("consumeEnable")).equals("false")) {
            inventory.omit(
                    "settings consumeEnable=false of groups",
                    group,
                    "these groups can consume in the cluster: stop their consumers, or change their role");
        }
        if (JsonTrees.write(settings.get("consumeBroadcastEnable")).equals("false")) {
            inventory.omit(
                    "settings consumeBroadcastEnable=false of groups",
                    group,
                    "these groups can broadcast in the cluster: forbid it there with mqadmin updateSubGroup -d false");
        }
        if (settings.get("groupRetryPolicy") instanceof ObjectNode policy
                && (policy.get("customizedRetryPolicy") instanceof ObjectNode
                        || policy.get("exponentialRetryPolicy") instanceof ObjectNode)) {
            inventory.omit("retry policies of groups", group, "these groups get the cluster's default retry delays");
        }
    }

    static long number(ObjectNode object, String name, long otherwise) {
        return object.get(name) instanceof JsonNode value ? JsonTrees.asLong(value) : otherwise;
    }

    private void add(SourceBroker broker, String name, ObjectNode settings, Map<String, ObjectNode> offsets)
            throws IOException {
        long permission = number(settings, "perm", 0);
        if (OWN_TOPIC.matcher(name).matches()) {
            return;
        }
        if (skipped.contains(name)) {
            inventory.mention("skipped topics", name, "--skip names them");
            return;
        }
        var queues = new ArrayList<ReadQueue>();
        long count = Math.max(number(settings, "readQueueNums", 0), number(settings, "writeQueueNums", 0));
        for (int number = 0; number < count; number++) {
            var queue = SourceQueue.of(broker, name, number);
            var ofGroups = new TreeMap<String, Long>();
            offsets.forEach((group, all) ->
                    ofGroups.put(group, queue.within(number(all, Integer.toString(queue.number()), 0))));
            queues.add(new ReadQueue(queue, ofGroups));
        }
        boolean isEmpty = queues.stream()
                .allMatch(each ->
                        each.queue().ends().next() <= each.queue().ends().first());
        if (name.startsWith(RETRIES) && !groups.containsKey(name.substring(RETRIES.length()))) {
            if (!isEmpty) {
                inventory.omit("retries of gRPC's and other POP consumers", name, "let them finish in RocketMQ");
            }
        } else if (isEmpty
                && ((permission & INHERITED) != 0 || name.endsWith("_REPLY_TOPIC") || name.startsWith(DEAD_LETTERS))) {
            // Skip empty topics that a broker creates itself, such as those named after the broker and its cluster.
            return;
        } else if ((permission & READ) == 0 && broker instanceof RunningBroker) {
            inventory.omit("topics that cannot be read", name, "allow it with mqadmin updateTopicPerm -p 6");
        } else if (!queues.isEmpty()) {
            topics.computeIfAbsent(target(name), _ -> new ArrayList<>()).addAll(queues);
            // Some brokers create their dead-letter topics as write-only, which is not a user's choice.
            if ((permission & READ_WRITE) != READ_WRITE && !name.startsWith(DEAD_LETTERS)) {
                inventory.omit(
                        "permissions of read-only or write-only topics",
                        name,
                        "these topics can be read and written in the cluster: restrict them with roles");
            }
            if (JsonTrees.write(settings.get("attributes")).contains("\"FIFO\"")) {
                orderedTopics.add(name);
            }
        }
    }

    /// Returns the name that a topic gets in the cluster. RocketMQ's dead letters go to a separate
    /// topic, because only the cluster itself may write to its dead-letter topics.
    private static String target(String topic) {
        return topic.startsWith(DEAD_LETTERS) ? topic.substring(DEAD_LETTERS.length()) + ".old-dead-letters" : topic;
    }
}
