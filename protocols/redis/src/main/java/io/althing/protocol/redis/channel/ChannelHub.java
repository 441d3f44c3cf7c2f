package io.althing.protocol.redis.channel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisGlob;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.ChangeFeed;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.watch.KeyEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows the published messages in the replicated state, and delivers them in order to the
/// subscribers on this member. Thread-safe.
public final class ChannelHub implements ChangeFeed.Listener, AutoCloseable {
    /// The most steps for matching one pattern against one channel name. A typical match takes the
    /// sum of both lengths, but the worst case takes their product.
    private static final long PATTERN_STEPS_MAX = 2_000;

    /// The most matching steps for one user's patterns in one batch of messages. All subscribers on
    /// this member wait while patterns are matched.
    @Limit(
            of = "steps to compare the patterns of one user with the messages that arrive together",
            per = Limit.Per.OWNER,
            beyond = "its subscribers with patterns are disconnected")
    private static final long USER_STEPS_MAX = 5_000_000;

    /// The channel or pattern of one subscription. It is comparable so that hash tables stay fast
    /// even if a client chooses names with colliding hashes.
    public record Interest(boolean isPattern, Bytes name) implements Comparable<Interest> {
        @Override
        public int compareTo(Interest other) {
            return isPattern == other.isPattern ? name.compareTo(other.name) : isPattern ? 1 : -1;
        }
    }

    /// A subscriber. Its methods may be called on any thread, and must not block.
    public interface Receiver {
        /// Receives a message that matches a subscription.
        ///
        /// @param revision the revision at which the message was published, or [Long#MAX_VALUE] for
        ///     a Sentinel notification that this member created
        void receive(Interest interest, RedisTables.Published message, long revision);

        /// Disconnects the client, so that it notices that it may have missed a message.
        void disconnect();

        /// Returns the name of the subscriber's user, or an empty string if there is none.
        String user();
    }

    private static final class TooCostly extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final ProtocolContext context;
    private final Map<Bytes, Set<Receiver>> channels = new ConcurrentHashMap<>();
    private final Map<Bytes, Set<Receiver>> patterns = new ConcurrentHashMap<>();

    /// The feed of published messages, which is opened for the first subscriber.
    @GuardedBy("this")
    private @Nullable ChangeFeed feed;

    public ChannelHub(ProtocolContext context) {
        this.context = context;
    }

    private Map<Bytes, Set<Receiver>> tableOf(Interest interest) {
        return interest.isPattern ? patterns : channels;
    }

    /// Adds a subscription. The receiver gets every matching message that this member applies after
    /// this call.
    public synchronized void add(Interest interest, Receiver receiver) {
        tableOf(interest)
                .computeIfAbsent(interest.name, _ -> ConcurrentHashMap.newKeySet())
                .add(receiver);
        if (feed == null) {
            StoreView store = context.member().store();
            feed = new ChangeFeed(
                    store.watches(RedisModule.NUMBER),
                    context.watchExecutor(),
                    RedisTables.MESSAGES.all().range(),
                    store.revision() + 1,
                    this);
        }
    }

    public synchronized void remove(Interest interest, Receiver receiver) {
        tableOf(interest)
                .computeIfPresent(interest.name, (_, all) -> all.remove(receiver) && all.isEmpty() ? null : all);
    }

    @Override
    public void changed(List<KeyEvent> events) {
        var stepsByUser = new HashMap<String, AtomicLong>();
        for (KeyEvent event : events) {
            if (!event.isDelete()) {
                deliver(
                        RedisTables.MESSAGES.rowOf(event.pair()).value(),
                        event.pair().modRevision(),
                        stepsByUser);
            }
        }
    }

    /// Passes a message to the subscribers at this member.
    public void deliver(RedisTables.Published message, long revision) {
        deliver(message, revision, new HashMap<>());
    }

    private void deliver(RedisTables.Published message, long revision, Map<String, AtomicLong> stepsByUser) {
        var exact = new Interest(false, message.channel());
        channels.getOrDefault(message.channel(), Set.of()).forEach(each -> each.receive(exact, message, revision));
        patterns.forEach((pattern, receivers) -> {
            AtomicLong steps = stepCounterOf(receivers, stepsByUser);
            try {
                if (steps != null
                        && RedisGlob.matches(
                                pattern, message.channel(), limitedSteps().andThen(steps::addAndGet))) {
                    receivers.forEach(each -> each.receive(new Interest(true, pattern), message, revision));
                }
            } catch (TooCostly _) {
                receivers.forEach(Receiver::disconnect);
            }
        });
    }

    /// Returns the step counter to charge for matching a pattern: that of the first subscriber
    /// whose user has steps left. Subscribers before it are disconnected. Returns null if no user
    /// has steps left.
    private static @Nullable AtomicLong stepCounterOf(Set<Receiver> receivers, Map<String, AtomicLong> stepsByUser) {
        for (Receiver each : receivers) {
            AtomicLong steps = stepsByUser.computeIfAbsent(each.user(), _ -> new AtomicLong());
            if (steps.incrementAndGet() <= USER_STEPS_MAX) {
                return steps;
            }
            each.disconnect();
        }
        return null;
    }

    private static LongConsumer limitedSteps() {
        var steps = new AtomicLong();
        return count -> {
            if (steps.addAndGet(count) > PATTERN_STEPS_MAX) {
                throw new TooCostly();
            }
        };
    }

    /// Disconnects all subscribers, because a compaction or a snapshot has skipped messages.
    /// Returns the revision from which to continue.
    @Override
    public long restart() {
        long revision = context.member().store().revision();
        Stream.of(channels, patterns)
                .flatMap(table -> table.values().stream())
                .flatMap(Set::stream)
                .forEach(Receiver::disconnect);
        return revision;
    }

    /// Returns the number of subscriptions to this channel on this member, not counting patterns.
    public int subscribersOf(Bytes channel) {
        return channels.getOrDefault(channel, Set.of()).size();
    }

    /// Returns the number of subscriptions on this member that match the channel, including
    /// patterns. It runs on an event loop and limits its work, so the count can be too low if there
    /// are very many patterns.
    public int receiversOf(Bytes channel) {
        int count = subscribersOf(channel);
        LongConsumer steps = limitedSteps();
        try {
            for (var pattern : patterns.entrySet()) {
                count += RedisGlob.matches(pattern.getKey(), channel, steps)
                        ? pattern.getValue().size()
                        : 0;
            }
            return count;
        } catch (TooCostly _) {
            return count;
        }
    }

    int subscribersOf(Interest interest) {
        return tableOf(interest).getOrDefault(interest.name, Set.of()).size();
    }

    /// Returns up to `limit` of the patterns and channels that have subscribers, the patterns
    /// first.
    List<Interest> interests(int limit) {
        return Stream.concat(
                        patterns.keySet().stream().map(name -> new Interest(true, name)),
                        channels.keySet().stream().map(name -> new Interest(false, name)))
                .limit(limit)
                .toList();
    }

    public boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty();
    }

    /// Returns the operation with the subscriber counts of this member attached, from which its
    /// `PUBLISH` commands compute their replies.
    public RedisOperation.Execute withSubscribers(RedisOperation.Execute operation) {
        return isEmpty()
                ? operation
                : operation.withSubscribers(SubscriberCounts.of(
                        operation.commands(), this, context.member().store()));
    }

    public int channelCount() {
        return channels.size();
    }

    public int patternCount() {
        return patterns.size();
    }

    @Override
    public synchronized void close() {
        if (feed != null) {
            feed.close();
        }
    }
}
