package io.althing.kafka;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The progress of copying a topic. It is stored as text, such as `17/0:120,1:98`, in the same
/// commit as the copied records.
///
/// @param topicId distinguishes the topic from earlier topics with the same name
/// @param next for each partition or queue, the offset of the first record that is not copied yet
record CopiedOffsets(String topicId, SortedMap<Integer, Long> next) {
    private static final System.Logger LOG = System.getLogger(KafkaBridge.class.getName());

    CopiedOffsets {
        next = Collections.unmodifiableSortedMap(new TreeMap<>(next));
    }

    static CopiedOffsets none(String topicId) {
        return new CopiedOffsets(topicId, new TreeMap<>());
    }

    /// Parses the format of [#text]. It also accepts an older format, which has no topic id and may
    /// list offsets without their queue numbers.
    ///
    /// @param topicId the id to assume if the text has none
    static CopiedOffsets parse(String text, String topicId) {
        int slash = text.indexOf('/');
        SortedMap<Integer, Long> next = new TreeMap<>();
        for (String each : text.substring(slash + 1).split(",")) {
            int colon = each.indexOf(':');
            int partition = colon < 0 ? next.size() : Integer.parseInt(each.substring(0, colon));
            next.put(partition, Long.parseLong(each.substring(colon + 1)));
        }
        return new CopiedOffsets(slash < 0 ? topicId : text.substring(0, slash), next);
    }

    String text() {
        return next.entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue())
                .collect(Collectors.joining(",", topicId + "/", ""));
    }

    /// Returns a copy in which the given offsets replace those of the same partitions.
    CopiedOffsets with(Map<Integer, Long> more) {
        SortedMap<Integer, Long> all = new TreeMap<>(next);
        all.putAll(more);
        return new CopiedOffsets(topicId, all);
    }

    /// Returns these offsets if the topic's id is unchanged. If the topic was recreated, logs a
    /// warning and returns empty offsets.
    CopiedOffsets in(String topic, String currentId) {
        if (currentId.equals(topicId)) {
            return this;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "topic {0} was deleted and created again: the new one is copied from its beginning",
                topic);
        return none(currentId);
    }
}
