package io.althing.fuzz.operations;

import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.Engine;
import io.althing.store.module.StateMachineModules;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A store with all features, which records the processor time and the charge of each log entry.
final class ApplyMeter implements AutoCloseable {
    private static final StateMachineModules MODULES = Features.stateMachines();
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /// The time that a step of the store's maintenance should take at most, in steps.
    private static final long MAINTENANCE_STEPS = 500_000;

    /// The cost of one entry.
    ///
    /// @param steps the charge, and one step for each byte of the entry
    record Cost(String request, long nanos, long steps) {
        private static final long NANOS_PER_STEP = 100;

        /// Shorter times say more about the compiler and the machine than about the request.
        private static final long NOISE_NANOS = 10_000_000;

        private static final int FAR_ABOVE = 3;

        /// Returns the time as a multiple of the time that was charged.
        double ratio() {
            return (double) nanos / Math.max(1, steps * NANOS_PER_STEP);
        }

        boolean isFarAboveCharge() {
            return nanos > NOISE_NANOS + FAR_ABOVE * steps * NANOS_PER_STEP;
        }

        Cost orFaster(Cost other) {
            return other.nanos < nanos ? other : this;
        }

        @Override
        public String toString() {
            return "%,6d ms for %,10d steps (%.1f times): %s".formatted(nanos / 1_000_000, steps, ratio(), request);
        }
    }

    final Store store;
    final List<Cost> costs = new ArrayList<>();

    /// The steps that each entry may take besides its charge.
    long freeSteps;

    private long timeMillis;

    /// Opens a store with authentication, in the state after some entries.
    ApplyMeter(Engine engine, List<GoldenLog.Entry> entries) {
        store = Store.open(engine, MODULES);
        GoldenLog.replay(entries, store);
        timeMillis = Math.max(1, store.applied().timeMillis());
        prepare(List.of(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST)));
        prepare(store.alarms().stream().<Command>map(Command.ClearAlarm::new).toList());
        prepare(FuzzRun.users());
        prepare(List.of(new AuthChange.Enable(Bytes.utf8("key"))));
    }

    void advanceTime(long millis) {
        timeMillis += millis;
    }

    long term() {
        return Math.max(1, store.applied().term());
    }

    /// Applies an entry without measuring it.
    List<CommandResult> prepare(List<Command> commands) {
        var results = store.apply(term(), store.applied().index() + 1, timeMillis, commands);
        store.publish();
        return results;
    }

    /// Measures an entry of a user who is not root, or of root if that user is refused. Returns
    /// whether its last command has succeeded.
    boolean measure(String request, Command... commands) {
        CommandResult result = measureAs(FuzzRun.NARROW_USER, request, commands);
        if (result instanceof CommandResult.Failed(var _, var why) && why == CommandResult.Failure.PERMISSION_DENIED) {
            result = measureAs(User.ROOT, request, commands);
        }
        return result != null && CheckedStore.isAccepted(result);
    }

    /// Returns null if a member would not propose the commands.
    private @Nullable CommandResult measureAs(String user, String request, Command... commands) {
        List<byte[]> encoded;
        try {
            encoded = Stream.of(commands)
                    .map(each -> CommandCodec.encode(new Command.Authenticated(user, each)))
                    .toList();
        } catch (RuntimeException _) {
            return null;
        }
        long bytes = encoded.stream().mapToLong(each -> each.length).sum();
        if (bytes > Generator.REQUEST_BYTES_MAX) {
            return null;
        }
        long nanos = -THREADS.getCurrentThreadCpuTime();
        List<CommandResult> results = prepare(encoded.stream()
                .map(each -> CommandCodec.decode(ByteBuffer.wrap(each)))
                .toList());
        costs.add(new Cost(request, nanos + THREADS.getCurrentThreadCpuTime(), store.lastSteps() + bytes + freeSteps));
        return results.getLast();
    }

    /// Runs the maintenance that the apply thread does between entries, and measures each step.
    void maintain() {
        while (store.maintenance().isIndexMaintenanceDue(false)
                || store.maintenance().isCompactionDue()) {
            long nanos = -THREADS.getCurrentThreadCpuTime();
            if (store.maintenance().isIndexMaintenanceDue(false)) {
                store.maintenance().maintainIndex(false);
            } else {
                store.maintenance().compactStep();
            }
            costs.add(new Cost("a step of maintenance", nanos + THREADS.getCurrentThreadCpuTime(), MAINTENANCE_STEPS));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
