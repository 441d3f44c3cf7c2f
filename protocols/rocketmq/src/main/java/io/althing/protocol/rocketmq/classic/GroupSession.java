package io.althing.protocol.rocketmq.classic;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of one consumer on one connection: the subscriptions from its last heartbeat, and the
/// changes of its group that it must learn about. Thread-safe.
final class GroupSession {
    /// The estimated memory of a session and of each subscribed topic, excluding strings.
    private static final int SESSION_BYTES = 4_096;

    private static final int TOPIC_BYTES = 160;

    /// The maximum length of a filter expression before it is split into tags. It only bounds that
    /// work, and is far above the real limit for filters.
    private static final int EXPRESSION_LENGTH_MAX = 32 << 10;

    /// A session that is unused for this long belongs to a consumer that reads at another member. A
    /// consumer that reads here pulls or commits far more often.
    private static final long UNUSED_NANOS = Duration.ofMinutes(1).toNanos();

    /// A consumer's subscription to one topic.
    ///
    /// @param filter the filter, in the syntax of [MessageFilter]
    /// @param version the client's version of the subscription; a later subscription has a greater
    ///     version
    record Wanted(String filter, long version) {
        static Wanted of(ObjectNode subscription) {
            return new Wanted(
                    filter(
                            RemotingJson.text(subscription, "expressionType"),
                            RemotingJson.text(subscription, "subString")),
                    RemotingJson.number(subscription, "subVersion", 0));
        }

        /// Converts a RocketMQ filter expression to the syntax of [MessageFilter]. Empty tags, as
        /// in `paid || `, are dropped, as the clients do.
        static String filter(String type, String expression) {
            if (expression.length() > EXPRESSION_LENGTH_MAX) {
                throw RemotingResult.BAD_FILTER.because(
                        "the filter is too long: " + expression.length() + " characters");
            }
            if (type.equals("SQL92")) {
                return MessageFilter.SQL + expression;
            }
            String tags = Stream.of(expression.split("\\|\\|"))
                    .filter(tag -> !tag.isBlank())
                    .collect(Collectors.joining("||"));
            // The leading space keeps a tag that starts with the SQL prefix from being parsed as a condition.
            return tags.startsWith(MessageFilter.SQL) ? " " + tags : tags;
        }
    }

    /// The part of the group's state that a session watches.
    ///
    /// @param members a hash of the member ids, because the ids can take a megabyte. A collision is
    ///     harmless, because clients also poll for changes every 20 s
    private record View(int members, List<OffsetReader.Moved> moves) {}

    final String client;

    /// Whether the consumer starts at a timestamp in a queue for which its group has no offset.
    volatile boolean beginsAtTime;

    volatile boolean isOrderly;
    volatile boolean isBroadcasting;

    private final String group;
    private final ClassicConnection connection;

    /// The offsets to which an operator has reset the group, for each queue where the consumer has
    /// not been told yet.
    private final Map<QueueKey, Long> moves = new ConcurrentHashMap<>();

    private final Subscription changes;
    private final List<OpenUse> follows = new ArrayList<>();
    private volatile Map<String, Wanted> wanted = Map.of();
    private volatile boolean hasEnded;
    private int members = List.of().hashCode();
    private long keptBytes;
    private long movedRevision;
    private long usedNanos = System.nanoTime() - UNUSED_NANOS;

    GroupSession(ClassicCall call, String group, String client, StateAccess<MessagingRequest> state) {
        this.group = group;
        this.client = client;
        this.connection = call.connection();
        this.movedRevision = state.readNow(KeyspaceView::revision);
        this.changes = state.observe(
                call.caller(),
                ClassicCall.toConsumeAs(group),
                Consistency.LINEARIZABLE,
                keys -> {
                    var reader = new OffsetReader(new MessagingReader(keys));
                    return new Observed<>(
                            new View(reader.memberIds(group).hashCode(), reader.moves(group)),
                            OffsetReader.changesOfGroup(group));
                },
                Observer.of(this::changed, _ -> hasEnded = true));
    }

    private synchronized void changed(View view) {
        long known = movedRevision;
        for (var move : view.moves()) {
            if (move.revision() > known) {
                moves.put(move.queue(), move.offset());
                movedRevision = Math.max(movedRevision, move.revision());
            }
        }
        if (view.members() != members) {
            members = view.members();
            connection.tell(RemotingRequest.MEMBERS_CHANGED, Map.of("consumerGroup", group), Bytes.EMPTY);
        }
    }

    /// Returns whether the session has stopped receiving changes, so that the next heartbeat must
    /// replace it.
    boolean hasEnded() {
        return hasEnded;
    }

    void want(Map<String, Wanted> byTopic) {
        boolean isChanged = !byTopic.keySet().equals(wanted.keySet());
        wanted = Map.copyOf(byTopic);
        if (isChanged) {
            report(byTopic.keySet());
        }
        keep(SESSION_BYTES
                + byTopic.entrySet().stream()
                        .mapToLong(each -> TOPIC_BYTES
                                + 2L
                                        * (each.getKey().length()
                                                + each.getValue().filter().length()))
                        .sum());
    }

    /// Replaces what the views of who uses what show for this consumer.
    private synchronized void report(Set<String> topics) {
        follows.forEach(OpenUse::close);
        follows.clear();
        for (String topic : topics) {
            if (ClassicNames.groupOfRetries(topic) == null) {
                follows.add(connection.activity.follow(NameKind.TOPIC, topic));
            }
        }
        if (!topics.isEmpty()) {
            follows.add(connection.activity.follow(NameKind.GROUP, group));
        }
    }

    private synchronized void keep(long bytes) {
        connection.keep(bytes - keptBytes);
        keptBytes = bytes;
    }

    @Nullable
    Wanted wanted(String topic) {
        return wanted.get(topic);
    }

    Set<String> topics() {
        return wanted.keySet();
    }

    boolean isMoved(String topic, int queue) {
        return pendingMoves().containsKey(new QueueKey(topic, queue));
    }

    /// Removes and returns the offset to which an operator has reset the group in this queue, or
    /// null if no reset is pending. The caller must pass the offset on to the consumer.
    @Nullable
    Long takeMove(String topic, int queue) {
        return pendingMoves().remove(new QueueKey(topic, queue));
    }

    /// Returns the pending offset resets, after discarding them if the session was unused. A
    /// consumer has a session at every member, but reads at only one. When it starts to read here,
    /// it has already followed the earlier resets at another member, and must not go back to them.
    private synchronized Map<QueueKey, Long> pendingMoves() {
        long nowNanos = System.nanoTime();
        if (nowNanos - usedNanos >= UNUSED_NANOS) {
            moves.clear();
        }
        usedNanos = nowNanos;
        return moves;
    }

    void close() {
        changes.close();
        report(Set.of());
        keep(0);
    }
}
