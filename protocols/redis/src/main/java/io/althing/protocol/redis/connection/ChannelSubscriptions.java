package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.command.RedisExecution;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.UseType;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.redis.channel.ChannelHub;
import io.althing.protocol.redis.channel.ChannelHub.Interest;
import io.althing.protocol.redis.sentinel.SentinelView;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Manages the channel and pattern subscriptions of one connection. Use it only on the connection's
/// event loop. The methods of [ChannelHub.Receiver] may be called on any thread.
final class ChannelSubscriptions implements ChannelHub.Receiver {
    @Limit(
            of = "names of the channels of a connection, each counted with 128 bytes more",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.BYTES)
    private static final int NAME_BYTES_MAX = 2 << 20;

    private static final int ENTRY_BYTES = 128;

    /// The most patterns of one connection. The limit is low because every message is matched
    /// against every pattern.
    @Limit(of = "patterns of a connection", per = Limit.Per.CONNECTION)
    private static final int PATTERNS_MAX = 100;

    @Limit(
            of = "messages that wait to be sent to the subscribers at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "subscribers for which more than 100 wait are disconnected")
    static final int ALL_QUEUED_MAX = 200_000;

    private static final int QUEUED_ANYWAY_MAX = 100;

    private final AtomicInteger queued = new AtomicInteger();
    private volatile boolean isDropped;
    private final RedisSession session;
    private final RedisConnection connection;
    private final ChannelHub hub;
    private final WatchCounter counter;

    /// The subscriptions, each with the revision at which it began.
    private final Map<Interest, Long> revisions = new LinkedHashMap<>();

    private final Map<Interest, OpenUse> follows = new HashMap<>();
    private long nameBytes;
    private int patterns;
    private boolean isClosed;

    ChannelSubscriptions(RedisSession session, RedisConnection connection) {
        this.session = session;
        this.connection = connection;
        this.hub = session.environment.hub;
        this.counter = session.environment.context.userMeters().watchCounter();
    }

    int count() {
        return revisions.size();
    }

    long sizeBytes() {
        return nameBytes;
    }

    @Override
    public boolean mayRead(RedisTables.Published message) {
        return message.notifications().isEmpty()
                ? mayRead(message.channel())
                : session.rights()
                        .allows(
                                RedisRights.KEYS,
                                message.notifications().getFirst().key(),
                                false);
    }

    private boolean mayRead(Bytes channel) {
        return session.rights().allows(RedisRights.CHANNELS, channel, false);
    }

    /// Returns whether the user may have this subscription. A pattern needs no permission, because
    /// it only receives messages from channels that the user may read. Neither does a channel of
    /// notifications, which delivers only the events of keys that the user may read.
    private boolean isAllowed(Interest interest) {
        return interest.isPattern()
                || SentinelView.isNewsChannel(interest.name())
                || mayRead(interest.name())
                || ChannelHub.isOfNotifications(interest.name());
    }

    boolean areAllowed() {
        return revisions.keySet().stream().allMatch(this::isAllowed);
    }

    /// Executes `SUBSCRIBE` or `PSUBSCRIBE`. The subscription starts after this member has caught
    /// up with the leader, so that the client receives no message from before its request.
    PlannedReply subscribe(RedisWords words, boolean isPattern) {
        List<Interest> wanted = words.from(1).stream()
                .map(name -> new Interest(isPattern, name))
                .toList();
        if (!isPattern && words.from(1).stream().allMatch(SentinelView::isNewsChannel)) {
            return add(
                    words.name(),
                    wanted,
                    session.environment.context.member().store().revision());
        }
        return new PlannedReply.Deferred(session.environment
                .state
                .read(session.caller(), ReadPermission.ANY_USER, KeyspaceView::revision)
                .handle((revision, failure) -> () -> failure == null
                        ? add(words.name(), wanted, revision)
                        : new PlannedReply.Known(RedisFailures.replyTo(failure, false))));
    }

    private PlannedReply add(String command, List<Interest> wanted, long revision) {
        if (!wanted.stream().allMatch(this::isAllowed)) {
            throw RedisExecution.denied("a channel", "READ", RedisRights.CHANNELS + "NAME");
        }
        reserve(wanted.stream()
                .filter(each -> !revisions.containsKey(each))
                .distinct()
                .toList());
        var confirmations = new ArrayList<List<RedisReply>>();
        for (Interest interest : wanted) {
            if (!isClosed && revisions.putIfAbsent(interest, revision) == null) {
                account(interest, 1);
                hub.add(interest, this);
                follows.put(interest, report(interest));
            }
            confirmations.add(List.of(text(command), bulk(interest.name()), integer(count())));
        }
        return new PlannedReply.Pushed(confirmations);
    }

    /// Reports a subscription. A pattern counts as the prefix before its first special character.
    private OpenUse report(Interest interest) {
        byte[] name = interest.name().array();
        int end = interest.isPattern() ? 0 : name.length;
        while (end < name.length && "*?[\\".indexOf(name[end]) < 0) {
            end++;
        }
        return session.client
                .activity()
                .open(UseType.FOLLOW, NameKind.REDIS_CHANNEL, Bytes.wrap(Arrays.copyOf(name, end)), end < name.length);
    }

    private void reserve(List<Interest> added) {
        if (added.stream().anyMatch(each -> each.name().length() > RedisDatabase.NAME_BYTES_MAX)) {
            throw new CommandException(
                    "ERR a channel or a pattern can have at most " + RedisDatabase.NAME_BYTES_MAX + " bytes");
        }
        if (patterns + added.stream().filter(Interest::isPattern).count() > PATTERNS_MAX
                || nameBytes
                                + added.stream()
                                        .mapToLong(each ->
                                                ENTRY_BYTES + each.name().length())
                                        .sum()
                        > NAME_BYTES_MAX) {
            throw new CommandException(
                    "ERR this connection has too many subscriptions: end some, or use another connection");
        }
        for (int counted = 0; counted < added.size(); counted++) {
            try {
                counter.add(session.caller());
            } catch (RequestException e) {
                IntStream.range(0, counted).forEach(_ -> counter.remove());
                throw e;
            }
        }
    }

    private void account(Interest interest, int sign) {
        nameBytes += (long) sign * (ENTRY_BYTES + interest.name().length());
        patterns += interest.isPattern() ? sign : 0;
    }

    PlannedReply unsubscribe(RedisWords words, boolean isPattern) {
        List<Interest> ended = words.size() > 1
                ? words.from(1).stream()
                        .map(name -> new Interest(isPattern, name))
                        .toList()
                : revisions.keySet().stream()
                        .filter(each -> each.isPattern() == isPattern)
                        .toList();
        var confirmations = new ArrayList<List<RedisReply>>();
        for (Interest interest : ended) {
            remove(interest);
            confirmations.add(List.of(text(words.name()), bulk(interest.name()), integer(count())));
        }
        return new PlannedReply.Pushed(
                ended.isEmpty() ? List.of(List.of(text(words.name()), NULL, integer(count()))) : confirmations);
    }

    private void remove(Interest interest) {
        if (revisions.remove(interest) != null) {
            account(interest, -1);
            counter.remove();
            hub.remove(interest, this);
            Objects.requireNonNull(follows.remove(interest)).close();
        }
    }

    void clear() {
        List.copyOf(revisions.keySet()).forEach(this::remove);
    }

    void close() {
        isClosed = true;
        clear();
        counter.close();
    }

    /// Executes `PUBSUB`. The numbers cover only the subscriptions on this member.
    RedisReply describe(RedisWords words) {
        return switch (words.option(1)) {
            case "numpat" -> integer(hub.patternCount(user()));
            case "numsub" -> {
                // A request can repeat a name very often, so each channel is counted once.
                var counts = new HashMap<Bytes, Long>();
                yield array(words.from(2).stream()
                        .flatMap(name ->
                                Stream.of(bulk(name), integer(counts.computeIfAbsent(name, this::subscribersOf)))));
            }
            default -> throw words.unknownSubcommand("NUMSUB and NUMPAT");
        };
    }

    /// Returns the number of a channel's subscribers that the user may know of. Some channels need no permission for a
    /// subscription, such as those of notifications. The subscribers of others would reveal which keys they use.
    private long subscribersOf(Bytes channel) {
        return mayRead(channel) ? hub.subscribersOf(channel) : hub.ownSubscribersOf(channel, user());
    }

    @Override
    public void receive(Interest interest, RedisTables.Published message, long revision) {
        // All teams share the channels of notifications, so the events of others must not even be queued.
        if (!message.notifications().isEmpty() && !mayRead(message)) {
            return;
        }
        FairSlots allQueued = session.environment.queuedMessages;
        String owner = user();
        if (isDropped
                || (queued.get() >= QUEUED_ANYWAY_MAX
                        && allQueued.total() >= ALL_QUEUED_MAX
                        && FairShares.isLarge(ALL_QUEUED_MAX, allQueued.heldBy(owner)))) {
            disconnect();
            return;
        }
        queued.incrementAndGet();
        allQueued.add(owner, 1);
        connection.execute(() -> {
            queued.decrementAndGet();
            allQueued.release(owner);
            boolean isWanted = revision > revisions.getOrDefault(interest, Long.MAX_VALUE);
            if (isWanted && (revision == Long.MAX_VALUE || mayRead(message))) {
                Bytes payload = revision == Long.MAX_VALUE && message.channel().equals(SentinelView.SWITCH_CHANNEL)
                        ? session.environment.sentinel.switchMessage(message.payload(), connection.route())
                        : message.payload();
                connection.push(
                        interest.isPattern()
                                ? List.of(
                                        text("pmessage"), bulk(interest.name()), bulk(message.channel()), bulk(payload))
                                : List.of(text("message"), bulk(message.channel()), bulk(payload)));
            } else if (isWanted && !isAllowed(interest)) {
                disconnect();
            }
        });
    }

    @Override
    public void disconnect() {
        if (!isDropped) {
            isDropped = true;
            connection.dropSubscriber();
        }
    }

    @Override
    public String user() {
        return session.environment
                .context
                .member()
                .store()
                .auth()
                .payerOf(Objects.requireNonNullElse(session.caller().user(), ""));
    }
}
