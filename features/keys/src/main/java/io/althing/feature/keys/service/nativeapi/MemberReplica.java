package io.althing.feature.keys.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.keys.service.KeysReplica;
import io.althing.feature.keys.state.ConflictTallies;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeyOutcomes;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysPermissions;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.PrivateIds;
import io.althing.feature.keys.state.ShardVersions;
import io.althing.feature.keys.state.TxId;
import io.althing.feature.messaging.service.nativeapi.CommitCommands;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/// Serves transactions over keys from a running member.
public final class MemberReplica implements KeysReplica, MetricsSource {
    private static final long WAIT_MILLIS = 1_000;
    private static final long REPORT_MILLIS = 1_000;

    /// An upper bound for the size of a stored outcome, without the name of its user.
    private static final long OUTCOME_BYTES = 128;

    private final ProtocolContext context;
    private final Member member;
    private final StateAccess<KeysOperation> state;
    private final LongAdder conflicts = new LongAdder();

    /// The number of conflicts for each key since the last report to the log.
    @GuardedBy("itself")
    private final Map<KeyName, Long> unreported = new HashMap<>();

    public MemberReplica(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
        this.state = context.access(KeysModule.MACHINE);
    }

    @Override
    public CompletableFuture<CommandResult> write(Command command) {
        return ask(reply -> member.write(command, reply));
    }

    private static <T> CompletableFuture<T> ask(Consumer<Consumer<Outcome<T>>> request) {
        var result = new CompletableFuture<T>();
        request.accept(outcome -> {
            switch (outcome) {
                case Outcome.Answered<T>(T value)
                when value instanceof CommandResult.Failed failed ->
                    result.completeExceptionally(RequestErrors.of(failed.failure()));
                case Outcome.Answered<T>(T value) -> result.complete(value);
                case Outcome.Unavailable<T> unavailable -> result.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return result;
    }

    @Override
    public <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read) {
        return state.read(caller, permission, consistency, read);
    }

    @Override
    public CompletableFuture<CommandResult.Range> readOrdinary(Caller caller, RangePageQuery query) {
        boolean isApplied =
                query.revision() != 0 && query.revision() <= member.store().revision();
        CompletableFuture<Boolean> ready = isApplied
                ? CompletableFuture.completedFuture(true)
                : state.read(caller, ReadPermission.ANY_USER, Consistency.LINEARIZABLE, _ -> true);
        // No memory budget is needed, because the query limits the size of a page.
        return ready.thenCompose(_ -> MemberReplica.<CommandResult>ask(
                        reply -> member.readLocal(caller, query, MemoryBudget.UNBOUNDED, reply)))
                .thenApply(CommandResult.Range.class::cast);
    }

    @Override
    public CompletableFuture<Void> awaitTurn(Caller caller, TxId transaction) {
        var turn = new CompletableFuture<Void>();
        var timeout = context.timers().schedule(() -> turn.complete(null), WAIT_MILLIS, TimeUnit.MILLISECONDS);
        var subscription = state.observe(
                caller,
                ReadPermission.ANY_USER,
                Consistency.SERIALIZABLE,
                keys -> {
                    TxId stored = PrivateIds.ofLocks(keys, transaction, userOf(caller));
                    return Observed.of(
                            KeysTables.WAITS.contains(keys, stored),
                            KeysTables.WAITS.where(stored).range());
                },
                Observer.of(
                        isWaiting -> {
                            if (!isWaiting) {
                                turn.complete(null);
                            }
                        },
                        turn::completeExceptionally));
        return turn.whenComplete((_, _) -> {
            timeout.cancel(false);
            subscription.close();
        });
    }

    @Override
    public CompletableFuture<?> awaitTimestamp(Caller caller, long timestamp) {
        long aheadMillis = ShardVersions.millisOf(timestamp) - timeMillis();
        if (aheadMillis < 0 || state.teams().ofCaller(caller) == null) {
            return CompletableFuture.completedFuture(null);
        }
        return read(caller, ReadPermission.ANY_USER, Consistency.LINEARIZABLE, ShardVersions::clock)
                .thenCompose(clock -> {
                    if (timestamp <= clock.timestamp()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    if (aheadMillis > KeysLimits.TEAM_SKEW_MILLIS_MAX) {
                        throw ErrorKind.INVALID_ARGUMENT.because(
                                "the timestamp is more than 2 s after this cluster's time:"
                                        + " check the clocks of all clusters");
                    }
                    var due = new CompletableFuture<Boolean>();
                    Background.schedule(
                            context.timers(), () -> due.complete(true), aheadMillis + 1, TimeUnit.MILLISECONDS);
                    return due.thenCompose(_ -> awaitTimestamp(caller, timestamp))
                            .thenApply(_ -> true);
                });
    }

    @Override
    public boolean mayRead(Caller caller, PermissionSpace space, KeyRange range) {
        return state.mayRead(caller, ReadPermission.of(space, range));
    }

    @Override
    public void requireQuota(int quotaPercentMax) {
        KeyspaceUsage usage = member.store().usage().of(KeysModule.MACHINE.number());
        long quotaBytes = member.quota().bytesMax(usage, member.store().usage());
        if (quotaBytes > 0 && usage.liveBytes() > (double) quotaBytes * quotaPercentMax / 100) {
            throw RequestErrors.withReason(
                    ErrorKind.RESOURCE_EXHAUSTED,
                    "the sharded keys are far above their quota, and the request had no effect: delete keys,"
                            + " run 'ctl shards clean-up', or raise --feature-quota-bytes",
                    CommandResult.Failure.FEATURE_FULL.name());
        }
    }

    @Override
    public CompletableFuture<Void> requireShare(Caller caller, TxId transaction, int quotaPercentMax) {
        var store = member.store();
        KeyspaceUsage usage = store.usage().of(KeysModule.MACHINE.number());
        long bytesMax = member.quota().bytesMax(usage, store.usage()) / 100 * quotaPercentMax;
        if (bytesMax <= 0 || usage.liveBytes() < bytesMax) {
            return CompletableFuture.completedFuture(null);
        }
        String user = userOf(caller);
        long account = store.auth().isEnabled() ? store.auth().permissions(user).account() : 0;
        long storedBytes = account == 0 ? Long.MAX_VALUE : store.usage().bytesOfAccount(account, usage.keyspace());
        return read(
                        caller,
                        ReadPermission.ANY_USER,
                        Consistency.LINEARIZABLE,
                        keys -> isKnown(keys, caller, transaction) ? 0 : KeyOutcomes.count(keys))
                .thenAccept(outcomes -> {
                    long ownBytes = Math.min(storedBytes, outcomes * (OUTCOME_BYTES + user.length()));
                    // A user with few outcomes goes on even if sharded keys have filled the quota.
                    if (ownBytes > bytesMax / 100 && !StorageQuota.hasSpace(bytesMax, usage.liveBytes(), ownBytes)) {
                        throw RequestErrors.withReason(
                                ErrorKind.RESOURCE_EXHAUSTED,
                                "this user has no space left for the outcomes of transactions, and the request had no"
                                        + " effect: try again in three minutes, or raise --feature-quota-bytes",
                                CommandResult.Failure.FEATURE_FULL.name());
                    }
                });
    }

    private static String userOf(Caller caller) {
        return Objects.requireNonNullElse(caller.user(), KeyOutcomes.ANYONE);
    }

    /// Returns whether a transaction has locks or an outcome that the caller may know of.
    private boolean isKnown(KeyspaceView keys, Caller caller, TxId transaction) {
        String user = userOf(caller);
        boolean sharesIds = featureLevel() < FeatureLevel.THIRD
                || state.teams().ofCaller(caller) == null
                || state.mayRead(caller, ReadPermission.toWrite(KeysPermissions.PROTOCOL));
        return sharesIds && KeyOutcomes.isKnown(keys, transaction, user)
                || KeyOutcomes.isKnown(keys, PrivateIds.of(transaction, user), user);
    }

    @Override
    public CommitCommands commitCommands() {
        return CommitCommands.of(context);
    }

    @Override
    public int featureLevel() {
        return member.store().membership().featureLevel();
    }

    /// Counts a conflict on a key. A refused commit changes no state, so each member counts its own
    /// conflicts and writes them to the log once a second.
    @Override
    public void conflicted(KeyName name) {
        conflicts.increment();
        var shortened = new KeyName(name.isSharded(), Bytes.utf8(name.text()));
        synchronized (unreported) {
            if (unreported.isEmpty()) {
                var _ = context.timers().schedule(this::report, REPORT_MILLIS, TimeUnit.MILLISECONDS);
            }
            if (unreported.size() < ConflictTallies.KEYS_MAX || unreported.containsKey(shortened)) {
                unreported.merge(shortened, 1L, Long::sum);
            }
        }
    }

    private void report() {
        var counts = new ArrayList<KeysOperation.Conflicts>();
        synchronized (unreported) {
            unreported.forEach((name, count) -> counts.add(new KeysOperation.Conflicts(name, count)));
            unreported.clear();
        }
        // Ignore a failure, which only makes the conflict statistics less exact.
        var _ = state.write(Caller.of(User.ROOT), new KeysOperation.CountConflicts(counts), KeysResponse.class);
    }

    @Override
    public long timeMillis() {
        return member.clusterClock().millis();
    }

    @Override
    public long steadyMillis() {
        return member.time().millis();
    }

    @Override
    public long clusterId() {
        return member.status().clusterId();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter(
                        "althing_key_transaction_conflicts_total",
                        "Conflicts and deadlocks of transactions over keys at this member.")
                .sample(conflicts.sum());
        out.gauge("althing_key_transaction_locks", "Locks that transactions over keys hold, by kind.")
                .sample(state.readNow(KeysTables.HOLDERS.all()::count), "kind", "pessimistic")
                .sample(state.readNow(KeysTables.PREWRITES.all()::count), "kind", "prewrite");
        out.gauge("althing_key_transactions_waiting", "Pessimistic transactions that wait for a lock.")
                .sample(state.readNow(KeysTables.WAITS.all()::count));
        out.gauge("althing_sharded_keys", "Sharded keys that this cluster stores.")
                .sample(state.readNow(KeysTables.LATEST.all()::count));
    }
}
