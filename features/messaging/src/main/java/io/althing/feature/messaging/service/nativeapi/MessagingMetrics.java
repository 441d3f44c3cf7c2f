package io.althing.feature.messaging.service.nativeapi;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupState;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.state.Page;
import io.althing.store.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/// Reports the sizes of topics and the backlogs of consumer groups as metrics. All members that are
/// up to date report the same values.
public record MessagingMetrics(MessagingAccess access) implements MetricsSource {
    /// The maximum numbers of topics and groups that are reported, which limit the number of series
    /// in the monitoring system.
    private static final int TOPICS_MAX = 200;

    private static final int GROUPS_MAX = 500;

    /// The size of one topic.
    ///
    /// @param messages the number of messages that the topic has ever received
    /// @param quotaShare the fraction of the quota that is in use; negative if the topic has no
    ///     quota
    private record Size(String topic, long bytes, long messages, double quotaShare) {
        static Size of(MessagingReader reader, Topic topic) {
            var queues = reader.queues(topic);
            long bytes = queues.stream().mapToLong(each -> each.sizeBytes()).sum();
            long received = queues.stream().mapToLong(each -> each.nextOffset()).sum();
            long kept = received
                    - queues.stream().mapToLong(each -> each.firstOffset()).sum();
            double share = Math.max(share(kept, topic.quotaMessages()), share(bytes, topic.quotaBytes()));
            return new Size(topic.name(), bytes, received, share);
        }

        private static double share(long kept, long quota) {
            return quota == 0 ? -1 : (double) kept / quota;
        }
    }

    private record Backlog(GroupState state, long oldestMillis) {
        static Backlog of(MessagingReader reader, String topic, String group) {
            return new Backlog(
                    Objects.requireNonNull(reader.state(topic, group)), reader.oldestWaitingMillis(topic, group));
        }
    }

    private record Found(List<Size> topics, List<Backlog> groups, List<String> names, List<Integer> deadLetters) {
        static Found of(MessagingReader reader, Predicate<String> isTopicShown, Predicate<String> isGroupShown) {
            List<ConsumerGroup> groups = first(GROUPS_MAX, token -> reader.groups(token, GROUPS_MAX, isGroupShown));
            return new Found(
                    first(TOPICS_MAX, token -> reader.topics(token, TOPICS_MAX, isTopicShown)).stream()
                            .map(each -> Size.of(reader, each.topic()))
                            .toList(),
                    groups.stream()
                            .flatMap(group -> reader.topicsOf(group.name()).stream()
                                    .filter(isTopicShown)
                                    .map(topic -> Backlog.of(reader, topic, group.name())))
                            .limit(GROUPS_MAX)
                            .toList(),
                    groups.stream().map(ConsumerGroup::name).toList(),
                    groups.stream().map(each -> reader.deadLetters(each.name())).toList());
        }

        /// Returns the first values of a list. A page can be empty, because it skips the names of others.
        private static <V> List<V> first(int limit, Function<String, Page<String, V>> pageAfter) {
            List<V> values = new ArrayList<>();
            String token = "";
            do {
                Page<String, V> page = pageAfter.apply(token);
                page.rows().stream().limit(limit - values.size()).forEach(row -> values.add(row.value()));
                token = page.token();
            } while (!token.isEmpty() && values.size() < limit);
            return values;
        }
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        write(access.readNow(reader -> Found.of(reader, _ -> true, _ -> true)), out);
        out.gauge("althing_scheduled_messages", "Messages that wait for their delivery time.")
                .sample((int) access.readNow(MessagingReader::scheduled));
    }

    @Override
    public void writeMetricsFor(Caller caller, PrometheusText out) {
        Predicate<String> mayReadTopic = topic -> access.may(caller, MessagingAccess.toRead(topic));
        Predicate<String> mayReadGroup =
                group -> access.may(caller, ReadPermission.of(MessagingNames.permissionOfGroup(group)));
        write(access.readNow(reader -> Found.of(reader, mayReadTopic, mayReadGroup)), out);
    }

    private static void write(Found found, PrometheusText out) {
        out.gauge("althing_topic_bytes", "Size of the messages that a topic keeps.");
        found.topics().forEach(each -> out.sample(each.bytes(), "topic", each.topic()));
        out.counter("althing_topic_messages_total", "Messages that a topic has received.");
        found.topics().forEach(each -> out.sample(each.messages(), "topic", each.topic()));
        out.gauge("althing_topic_quota_used", "Share of its quota that a topic uses, of messages or bytes.");
        found.topics().stream()
                .filter(each -> each.quotaShare() >= 0)
                .forEach(each -> out.sample(each.quotaShare(), "topic", each.topic()));
        out.gauge("althing_group_waiting_messages", "Messages that no consumer of a group has yet.");
        found.groups().stream()
                .map(Backlog::state)
                .forEach(each -> out.sample(
                        each.waiting() + each.retries() + each.blocked(),
                        "topic",
                        each.topic(),
                        "group",
                        each.group()));
        out.gauge(
                "althing_group_oldest_message_timestamp_seconds",
                "When the oldest message was stored that no consumer of a group has yet.");
        found.groups().stream()
                .filter(each -> each.oldestMillis() > 0)
                .forEach(each -> out.sample(
                        each.oldestMillis() / 1e3,
                        "topic",
                        each.state().topic(),
                        "group",
                        each.state().group()));
        out.gauge("althing_group_dead_letters", "Messages that no consumer of a group could process.");
        for (int i = 0; i < found.names().size(); i++) {
            out.sample(found.deadLetters().get(i), "group", found.names().get(i));
        }
    }
}
