package io.althing.protocol.rocketmq.classic;

import com.google.gson.JsonObject;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A consumer on its connection: what its last heartbeat has said, and what it has to be told. Any thread.
final class GroupSession {
    /// Estimates of memory, without texts.
    private static final int SESSION_BYTES = 4_096;

    private static final int TOPIC_BYTES = 160;

    /// Far beyond what a filter may have. It only bounds the parts into which one is split.
    private static final int EXPRESSION_LENGTH_MAX = 32 << 10;

    /// A consumer that reads here pulls or stores its offsets far more often.
    private static final long UNUSED_NANOS = Duration.ofMinutes(1).toNanos();

    /// What a consumer wants of a topic.
    ///
    /// @param filter see [MessageFilter]
    /// @param version is greater for a later one
    record Wanted(String filter, long version) {
        static Wanted of(JsonObject subscription) {
            return new Wanted(
                    filter(
                            RemotingJson.text(subscription, "expressionType"),
                            RemotingJson.text(subscription, "subString")),
                    RemotingJson.number(subscription, "subVersion", 0));
        }

        /// Clients leave out empty tags, as in `paid || `.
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
            // A tag may begin like a condition.
            return tags.startsWith(MessageFilter.SQL) ? " " + tags : tags;
        }
    }

    /// @param members a hash of their ids, which can take a megabyte. Clients also look
    ///     for changes every 20 s
    private record View(int members, List<OffsetReader.Moved> moves) {}

    final String client;

    /// Whether the consumer begins at a time in a queue for which its group has no offset.
    volatile boolean beginsAtTime;

    volatile boolean isOrderly;

    private final String group;
    private final ClassicConnection connection;

    /// Where an operator has moved the group, as long as the consumer does not know it.
    private final Map<QueueKey, Long> moves = new ConcurrentHashMap<>();

    private final Subscription changes;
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

    /// Returns whether it learns of no changes any more, so that the next heartbeat has to replace it.
    boolean hasEnded() {
        return hasEnded;
    }

    void want(Map<String, Wanted> byTopic) {
        wanted = Map.copyOf(byTopic);
        keep(SESSION_BYTES
                + byTopic.entrySet().stream()
                        .mapToLong(each -> TOPIC_BYTES
                                + 2L
                                        * (each.getKey().length()
                                                + each.getValue().filter().length()))
                        .sum());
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

    /// Returns the offset that the consumer has to be told now; null for none.
    @Nullable
    Long takeMove(String topic, int queue) {
        return pendingMoves().remove(new QueueKey(topic, queue));
    }

    /// A consumer has a session at every member, but reads at only one. When it begins to read here, it
    /// has already followed the earlier moves at another member, and must not go back to them.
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
        keep(0);
    }
}
