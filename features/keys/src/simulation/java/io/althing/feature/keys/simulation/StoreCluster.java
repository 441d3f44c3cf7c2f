package io.althing.feature.keys.simulation;

import io.althing.feature.keys.service.KeysReplica;
import io.althing.feature.keys.service.UnaryMethods;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.TxId;
import io.althing.feature.messaging.service.nativeapi.CommitCommands;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// A simulated cluster with one log. Its members apply the log only when they must, so local reads
/// can see stale states. Raft itself is covered by the other simulations.

final class StoreCluster {
    private static final int MEMBERS = 2;
    private static final long TURN_NANOS = 4_000_000;

    private record LogEntry(long timeMillis, Command command) {}

    private final long id;
    private final TurnScheduler scheduler;
    private final Supplier<Long> timeMillis;
    private final List<LogEntry> log = new ArrayList<>();
    private final List<Replica> members = new ArrayList<>();

    StoreCluster(long id, TurnScheduler scheduler, Supplier<Long> timeMillis) {
        this.id = id;
        this.scheduler = scheduler;
        this.timeMillis = timeMillis;
        IntStream.range(0, MEMBERS).forEach(_ -> members.add(new Replica()));
    }

    UnaryMethods anyMember(RandomGenerator random) {
        return members.get(random.nextInt(MEMBERS)).methods;
    }

    /// Runs the clean-up if it is due, as the controller of a real cluster does.
    void cleanUp() {
        Replica leader = members.getFirst();
        leader.catchUp();
        if (KeysModule.cleanUpMillis(leader.keys()) <= timeMillis.get()) {
            var _ = leader.write(KeysModule.MACHINE.command(new KeysOperation.CleanUp()));
        }
    }

    /// Checks the state of all members.
    ///
    /// @throws AssertionError if the members differ, or an invariant is broken
    void check() {
        members.forEach(Replica::catchUp);
        KeysModule.MACHINE.checkInvariants(members.getFirst().keys());
        if (members.stream().map(member -> member.store.stateHash()).distinct().count() > 1) {
            throw new AssertionError("the members of a cluster have different states");
        }
    }

    /// Returns whether nothing is left of any transaction.
    boolean isIdle() {
        KeyspaceView keys = members.getFirst().keys();
        return KeysModule.cleanUpMillis(keys) == Long.MAX_VALUE
                && KeysTables.PREWRITES.all().isEmpty(keys)
                && KeysTables.DECISIONS.all().isEmpty(keys);
    }

    private final class Replica implements KeysReplica {
        final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(KeysModule.MACHINE));
        final UnaryMethods methods = UnaryMethods.of(this);
        private int applied;

        KeyspaceView keys() {
            return store.keys(KeysModule.MACHINE.number());
        }

        List<CommandResult> catchUp() {
            List<CommandResult> last = List.of();
            while (applied < log.size()) {
                LogEntry entry = log.get(applied++);
                last = store.apply(1, applied, entry.timeMillis, List.of(entry.command));
            }
            store.publish();
            return last;
        }

        private static CompletableFuture<CommandResult> future(CommandResult result) {
            return result instanceof CommandResult.Failed failed
                    ? CompletableFuture.failedFuture(RequestErrors.of(failed.failure()))
                    : CompletableFuture.completedFuture(result);
        }

        @Override
        public CompletableFuture<CommandResult> write(Command command) {
            log.add(new LogEntry(timeMillis.get(), command));
            return future(catchUp().getFirst());
        }

        @Override
        public <T> CompletableFuture<T> read(
                Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read) {
            if (consistency == Consistency.LINEARIZABLE) {
                catchUp();
            }
            return CompletableFuture.completedFuture(keys()).thenApply(read);
        }

        @Override
        public CompletableFuture<CommandResult.Range> readOrdinary(Caller caller, RangePageQuery query) {
            if (query.revision() == 0 || query.revision() > store.revision()) {
                catchUp();
            }
            return future(store.rangePage(caller, query, MemoryBudget.UNBOUNDED))
                    .thenApply(CommandResult.Range.class::cast);
        }

        @Override
        public CompletableFuture<Void> awaitTurn(Caller caller, TxId transaction) {
            var turn = new CompletableFuture<Void>();
            awaitTurn(transaction, turn, scheduler.nowNanos() + TimeUnit.SECONDS.toNanos(1));
            return turn;
        }

        private void awaitTurn(TxId transaction, CompletableFuture<Void> turn, long endNanos) {
            catchUp();
            if (KeysTables.WAITS.contains(keys(), transaction) && scheduler.nowNanos() < endNanos) {
                scheduler.after(TURN_NANOS, () -> awaitTurn(transaction, turn, endNanos));
            } else {
                turn.complete(null);
            }
        }

        @Override
        public boolean mayRead(Caller caller, PermissionSpace space, KeyRange range) {
            return true;
        }

        @Override
        public CommitCommands commitCommands() {
            throw new AssertionError("these transactions have only keys");
        }

        @Override
        public int featureLevel() {
            return store.membership().featureLevel();
        }

        @Override
        public void conflicted(KeyName name) {}

        @Override
        public long timeMillis() {
            return timeMillis.get();
        }

        @Override
        public long clusterId() {
            return id;
        }
    }
}
