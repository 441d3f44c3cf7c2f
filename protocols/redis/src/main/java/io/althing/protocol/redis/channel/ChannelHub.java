package io.althing.protocol.redis.channel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.RedisGlob;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.ChangeFeed;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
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
    private static final String KEYSPACE = "__keyspace@";
    private static final String KEYEVENT = "__keyevent@";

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

        /// Returns whether the user may read a message. That depends on its key if the message is a
        /// keyspace notification, and otherwise on its channel.
        boolean mayRead(RedisTables.Published message);
    }

    /// The subscriptions of one team, or those of all users outside of the teams. They are kept
    /// apart, so that one team's subscriptions change no reply to another team.
    private static final class TeamSubscriptions {
        final Map<Bytes, Set<Receiver>> channels = new ConcurrentHashMap<>();
        final Map<Bytes, Set<Receiver>> patterns = new ConcurrentHashMap<>();

        /// The number of patterns of each receiver that has any.
        final Map<Receiver, Integer> patternCounts = new ConcurrentHashMap<>();

        Map<Bytes, Set<Receiver>> tableOf(Interest interest) {
            return interest.isPattern ? patterns : channels;
        }

        /// Returns no patterns if none of their receivers may read the message.
        Map<Bytes, Set<Receiver>> patternsFor(RedisTables.Published message) {
            return patternCounts.keySet().stream().anyMatch(each -> each.mayRead(message)) ? patterns : Map.of();
        }
    }

    private static final class TooCostly extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final ProtocolContext context;
    private final Map<String, TeamSubscriptions> teams = new ConcurrentHashMap<>();

    /// The feed of published messages, which is opened for the first subscriber.
    @GuardedBy("this")
    private @Nullable ChangeFeed feed;

    public ChannelHub(ProtocolContext context) {
        this.context = context;
    }

    /// Returns the subscriptions that a user may count, which are all except those of other teams.
    private Stream<TeamSubscriptions> visibleTo(String user) {
        return Team.isOwnRole(user)
                ? Stream.of(user, FairShares.NO_OWNER).flatMap(name -> Stream.ofNullable(teams.get(name)))
                : teams.values().stream();
    }

    /// Adds a subscription. The receiver gets every matching message that this member applies after
    /// this call.
    public synchronized void add(Interest interest, Receiver receiver) {
        String owner = Team.isOwnRole(receiver.user()) ? receiver.user() : FairShares.NO_OWNER;
        TeamSubscriptions team = teams.computeIfAbsent(owner, _ -> new TeamSubscriptions());
        var receivers = team.tableOf(interest).computeIfAbsent(interest.name, _ -> ConcurrentHashMap.newKeySet());
        if (receivers.add(receiver) && interest.isPattern) {
            team.patternCounts.merge(receiver, 1, Integer::sum);
        }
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
        // The receiver's user may have changed since it has subscribed.
        for (TeamSubscriptions team : teams.values()) {
            if (team.tableOf(interest).get(interest.name) instanceof Set<Receiver> all && all.remove(receiver)) {
                team.tableOf(interest).remove(interest.name, Set.of());
                if (interest.isPattern) {
                    team.patternCounts.computeIfPresent(receiver, (_, count) -> count == 1 ? null : count - 1);
                }
            }
        }
        teams.values().removeIf(team -> team.channels.isEmpty() && team.patterns.isEmpty());
    }

    @Override
    public void changed(List<KeyEvent> events) {
        var stepsByUser = new HashMap<String, AtomicLong>();
        for (KeyEvent event : events) {
            if (!event.isDelete()) {
                for (var message :
                        messagesOf(RedisTables.MESSAGES.rowOf(event.pair()).value())) {
                    teams.values()
                            .forEach(team -> deliver(team, message, event.pair().modRevision(), stepsByUser));
                }
            }
        }
    }

    /// Returns whether a channel is one of those that carry keyspace notifications.
    public static boolean isOfNotifications(Bytes channel) {
        return channel.toString().startsWith(KEYSPACE) || channel.toString().startsWith(KEYEVENT);
    }

    /// Returns the messages of a stored row. A message for a notification lists that notification.
    private static List<RedisTables.Published> messagesOf(RedisTables.Published row) {
        if (row.notifications().isEmpty()) {
            return List.of(row);
        }
        var messages = new ArrayList<RedisTables.Published>();
        for (var each : row.notifications()) {
            Bytes event = Bytes.utf8(each.event());
            if (each.isKeyspace()) {
                messages.add(new RedisTables.Published(
                        RedisRights.keyOf(KEYSPACE + each.database() + "__:", each.key()), event, List.of(each)));
            }
            if (each.isKeyevent()) {
                messages.add(new RedisTables.Published(
                        Bytes.utf8(KEYEVENT + each.database() + "__:" + each.event()), each.key(), List.of(each)));
            }
        }
        return messages;
    }

    /// Passes a message to the subscribers at this member.
    public void deliver(RedisTables.Published message, long revision) {
        teams.values().forEach(team -> deliver(team, message, revision, new HashMap<>()));
    }

    private static void deliver(
            TeamSubscriptions team, RedisTables.Published message, long revision, Map<String, AtomicLong> stepsByUser) {
        var exact = new Interest(false, message.channel());
        team.channels.getOrDefault(message.channel(), Set.of()).forEach(each -> each.receive(exact, message, revision));
        var patterns = revision == Long.MAX_VALUE ? team.patterns : team.patternsFor(message);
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
        teams.values().stream()
                .flatMap(team -> Stream.of(team.channels, team.patterns))
                .flatMap(table -> table.values().stream())
                .flatMap(Set::stream)
                .forEach(Receiver::disconnect);
        return revision;
    }

    /// Returns the number of subscriptions to this channel on this member, not counting patterns.
    public int subscribersOf(Bytes channel) {
        return subscribersOf(new Interest(false, channel), FairShares.NO_OWNER);
    }

    /// Returns the part of [#subscribersOf(Bytes)] whose receivers have this [Receiver#user]. It
    /// takes time in proportion to the channel's subscribers.
    public long ownSubscribersOf(Bytes channel, String user) {
        return visibleTo(user)
                .flatMap(team -> team.channels.getOrDefault(channel, Set.of()).stream())
                .filter(receiver -> receiver.user().equals(user))
                .count();
    }

    /// Returns the number of subscriptions on this member that match the channel, including
    /// patterns. It runs on an event loop and limits its work, so the count can be too low if there
    /// are very many patterns.
    public int receiversOf(Bytes channel) {
        int count = subscribersOf(channel);
        LongConsumer steps = limitedSteps();
        try {
            for (TeamSubscriptions team : teams.values()) {
                for (var pattern : team.patternsFor(new RedisTables.Published(channel, Bytes.EMPTY))
                        .entrySet()) {
                    count += RedisGlob.matches(pattern.getKey(), channel, steps)
                            ? pattern.getValue().size()
                            : 0;
                }
            }
            return count;
        } catch (TooCostly _) {
            return count;
        }
    }

    int subscribersOf(Interest interest, String user) {
        int count = 0;
        for (TeamSubscriptions team : interest.isPattern ? visibleTo(user).toList() : teams.values()) {
            count +=
                    team.tableOf(interest).getOrDefault(interest.name, Set.of()).size();
        }
        return count;
    }

    /// Returns up to `limit` of the patterns and channels that have subscribers, the patterns
    /// first.
    List<Interest> interests(int limit, String user) {
        return Stream.of(true, false)
                .flatMap(isPattern -> visibleTo(user)
                        .flatMap(team -> (isPattern ? team.patterns : team.channels)
                                .keySet().stream().limit(limit))
                        .map(name -> new Interest(isPattern, name)))
                .limit(limit)
                .toList();
    }

    public boolean isEmpty() {
        return teams.isEmpty();
    }

    /// Returns the operation with the subscriber counts of this member attached, from which its
    /// `PUBLISH` commands compute their replies.
    public RedisOperation.Execute withSubscribers(RedisOperation.Execute operation, Caller caller) {
        return isEmpty()
                ? operation
                : operation.withSubscribers(SubscriberCounts.of(
                        operation.commands(), caller, this, context.member().store()));
    }

    public int channelCount() {
        return teams.values().stream().mapToInt(team -> team.channels.size()).sum();
    }

    public int patternCount(String user) {
        return visibleTo(user).mapToInt(team -> team.patterns.size()).sum();
    }

    @Override
    public synchronized void close() {
        if (feed != null) {
            feed.close();
        }
    }
}
