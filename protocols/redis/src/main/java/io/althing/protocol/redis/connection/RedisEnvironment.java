package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.PasswordLogins;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.StateAccess;
import io.althing.protocol.redis.channel.ChannelHub;
import io.althing.protocol.redis.sentinel.SentinelView;
import io.althing.store.data.Limit;
import io.althing.store.share.FairSlots;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// The objects and counters that all Redis connections of a member share. Thread-safe.
public final class RedisEnvironment implements AutoCloseable {
    private static final long LEADER_CHECK_MILLIS = 100;

    /// A command always has space for a string of the maximum size, and for its key.
    private static final int REQUEST_BYTES_MIN = (1 << 20) + (64 << 10);

    @Limit(
            of = "command or transaction, however high `--max-request-bytes` is",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int REQUEST_BYTES_MAX = 16 << 20;

    final ProtocolContext context;
    final StateAccess<RedisOperation> state;
    final ClientAuthentication authentication;
    final PasswordLogins logins;
    final ChannelHub hub;
    final ListWaiters listWaiters;
    final SentinelView sentinel;
    final Set<RedisConnection> connections = ConcurrentHashMap.newKeySet();
    final AtomicLong lastConnectionId = new AtomicLong();
    final FairSlots queuedMessages = new FairSlots(ChannelSubscriptions.ALL_QUEUED_MAX);
    final long startNanos = System.nanoTime();

    /// Identifies this run of the member with 40 hexadecimal digits, as Redis does.
    final String runId =
            (UUID.randomUUID() + "" + UUID.randomUUID()).replace("-", "").substring(0, 40);

    final CommandStatistics statistics = new CommandStatistics();
    final QuotaRefusals quotaRefusals = new QuotaRefusals();
    final LongAdder messages = new LongAdder();
    final LongAdder droppedSubscribers = new LongAdder();
    final LongAdder unavailable = new LongAdder();

    volatile boolean isDraining;

    private final ScheduledFuture<?> timer;
    private final Runnable endRevocations;

    /// Whether the member was cut off from the leader at the last check. Only the timer uses this
    /// field.
    private boolean wasCutOff;

    public RedisEnvironment(ProtocolContext context, List<String> masterNames, Map<String, ServerAddress> listed) {
        this.context = context;
        this.state = context.access(RedisModule.MACHINE);
        this.authentication = context.authentication("redis");
        this.logins = new PasswordLogins(context.member(), authentication);
        this.hub = new ChannelHub(context);
        this.listWaiters = new ListWaiters(context);
        this.sentinel = new SentinelView(
                context.member(),
                hub,
                masterNames,
                Addresses.of(context).port("redis").withList(listed));
        this.endRevocations = context.revocations().onChange(() -> connections.forEach(RedisConnection::checkRights));
        this.timer = context.timers()
                .scheduleWithFixedDelay(
                        this::checkLeader, LEADER_CHECK_MILLIS, LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Closes all connections when this member loses contact with the leader. Subscribers would
    /// otherwise wait in vain, and clients only ask the Sentinels for another member after a
    /// disconnect.
    private void checkLeader() {
        statistics.sample();
        if (!connections.isEmpty()) {
            sentinel.update();
            boolean isCutOff = sentinel.isCutOff();
            if (isCutOff && !wasCutOff) {
                connections.forEach(RedisConnection::closeWhenIdle);
            }
            wasCutOff = isCutOff;
        }
    }

    /// Returns the access that each command requires, by the command's name in upper case.
    public static Map<String, RouteAccess> requestAccess() {
        var all = new TreeMap<String, RouteAccess>();
        RedisCommands.all().forEach(each -> all.put(each.name().toUpperCase(Locale.ROOT), RouteAccess.USER));
        Stream.of(MemberCommand.values()).forEach(each -> all.put(each.name(), each.access()));
        return all;
    }

    /// Returns the consistency of reads. A standby answers as a replica of Redis does. A retired
    /// primary does not, because its data stays old.
    Consistency consistency() {
        return context.member().store().sites().isStandby() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE;
    }

    /// Returns the maximum size of a command, and of all commands of a transaction.
    public int requestBytesMax() {
        return Math.clamp(context.options().requestBytesMax(), REQUEST_BYTES_MIN, REQUEST_BYTES_MAX);
    }

    public long unavailableCount() {
        return unavailable.sum();
    }

    public void writeMetrics(PrometheusText out) {
        out.counter("althing_redis_commands_total", "Commands of Redis' clients.")
                .sample(statistics.commands.sum());
        out.counter(
                        "althing_redis_quota_refusals_total",
                        "Writes that were refused because Redis' keys have reached their quota.")
                .sample(quotaRefusals.count());
        out.counter("althing_redis_messages_total", "Published messages that were sent to subscribers at this member.")
                .sample(messages.sum());
        out.counter(
                        "althing_redis_dropped_subscribers_total",
                        "Subscribers that were disconnected because they would have missed a message.")
                .sample(droppedSubscribers.sum());
    }

    /// Closes the connections, and waits up to two seconds for the replies to their running commands. A client would
    /// send an unanswered command again, although it may have run.
    public void drain() {
        isDraining = true;
        var answered = connections.stream().map(RedisConnection::closeWhenIdle).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(answered)
                .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        timer.cancel(false);
        endRevocations.run();
        hub.close();
        listWaiters.close();
    }
}
