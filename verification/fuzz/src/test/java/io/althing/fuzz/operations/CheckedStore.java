package io.althing.fuzz.operations;

import com.sun.management.ThreadMXBean;
import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;

/// A store with all features, which checks what must hold for every command. Exceptions are not
/// contained here.
final class CheckedStore {
    static final StateMachineModules MODULES = Features.stateMachines();
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// Steps and bytes that one command may be charged together, besides what its own size earns it.
    private static final long CHARGE_MAX = WorkBudget.STEPS_MAX
            + WorkBudget.READ_BYTES_MAX
            + WorkBudget.WRITTEN_BYTES_MAX
            + Store.ENTRY_RESULT_BYTES_MAX;

    /// What a command may really take, and how much more for each step or byte that it was charged or
    /// has. They are wide enough for code that is not compiled yet: work that is not charged at all
    /// exceeds them as requests grow.
    private static final long NANOS = 2_000_000_000L;

    private static final long NANOS_PER_CHARGE = 2_000;
    private static final long ALLOCATED_BYTES = 64 << 20;
    private static final long ALLOCATED_BYTES_PER_CHARGE = 400;

    private static final int REPLICA_PUBLISHES_AFTER = 7;
    private static final int REPLICA_RESTARTS_AFTER = 30 * REPLICA_PUBLISHES_AFTER;

    final Store store;

    /// Has other caches and publishes at other times, which must not matter.
    private final MemoryDirectory replicaDirectory;

    /// The steps and bytes of all commands so far.
    long work;

    private Store replica;

    CheckedStore(MemoryDirectory start) {
        store = Store.open(start.copy().open(), MODULES);
        replicaDirectory = start.copy();
        replica = Store.open(replicaDirectory.open(), MODULES);
    }

    static boolean isAccepted(CommandResult result) {
        return switch (result) {
            case CommandResult.Failed failed -> failed.failure() == CommandResult.Failure.APPLIED_WITHOUT_RESPONSE;
            case CommandResult.ModuleResult module -> !module.response().isRefusal();
            case CommandResult.Batch batch -> !batch.isRefusal();
            default -> true;
        };
    }

    /// That of the golden log, some of whose requests succeed only in their term.
    long term() {
        return Math.max(1, store.applied().term());
    }

    CommandResult apply(byte[] encoded, long timeMillis) {
        List<Command> entry = List.of(CommandCodec.decode(ByteBuffer.wrap(encoded)));
        AppliedPosition before = store.applied();
        long index = before.index() + 1;
        // Once a store has a steady time, its timers become due only through entries that measure the time.
        var time = store.time().isSteady()
                ? new EntryTime(timeMillis, 0, 0, Math.max(0, timeMillis - before.timeMillis()))
                : EntryTime.of(timeMillis);
        long nanos = -THREADS.getCurrentThreadCpuTime();
        long allocated = -THREADS.getCurrentThreadAllocatedBytes();
        CommandResult result =
                store.apply(term(), index, time, entry, ApplySupervisor.STRICT).getFirst();
        nanos += THREADS.getCurrentThreadCpuTime();
        allocated += THREADS.getCurrentThreadAllocatedBytes();
        store.publish();

        long charged = store.lastHeldBytes() + encoded.length;
        work += charged;
        require(charged <= CHARGE_MAX + 8L * encoded.length, "it exceeds the budget", charged);
        require(nanos <= NANOS + NANOS_PER_CHARGE * charged, "it takes time that is not charged", nanos);
        require(
                allocated <= ALLOCATED_BYTES + ALLOCATED_BYTES_PER_CHARGE * charged,
                "it takes memory that is not charged",
                allocated);
        require(isAccepted(result) || store.revision() == before.revision(), "a refusal changes keys", index);
        replicate(index, time, entry);
        return result;
    }

    private void replicate(long index, EntryTime time, List<Command> entry) {
        replica.apply(term(), index, time, entry, ApplySupervisor.STRICT);
        require(replica.stateHash() == store.stateHash(), "another member reaches another state", index);
        if (index % REPLICA_PUBLISHES_AFTER == 0) {
            replica.publish();
        }
        if (index % REPLICA_RESTARTS_AFTER == 0) {
            replica.flush();
            replica.close();
            replica = Store.open(replicaDirectory.open(), MODULES);
        }
    }

    void checkInvariants() {
        require(store.leases().stream().noneMatch(lease -> lease.ttl().isNegative()), "a lease has a negative TTL", 0);
        for (StateMachineModule module : MODULES.all()) {
            module.checkInvariants(store.keys(module.number()));
        }
    }

    private static void require(boolean holds, String otherwise, long figure) {
        if (!holds) {
            throw new IllegalStateException(otherwise + ": " + figure);
        }
    }
}
