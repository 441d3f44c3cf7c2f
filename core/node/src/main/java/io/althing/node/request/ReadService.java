package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.node.environment.Environment;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.metrics.NodeMetrics;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.MeasuredWork;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPools;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the reads of clients on this member's store, either linearizably or locally.
/// Thread-safe.
public final class ReadService {
    /// Calls back once the store is fresh enough for a linearizable read.
    public interface ReadBarrier {
        void await(Consumer<Outcome<StoreView>> reply);
    }

    /// The estimated memory of a waiting read and its call, without its keys.
    private static final int READ_BYTES = 4 << 10;

    /// The estimated memory of one range or condition of a read, without its keys.
    private static final int PART_BYTES = 256;

    private final Supplier<Store> store;
    private final Executor readers;
    private final ReadBarrier readBarrier;
    private final BooleanSupplier isCaughtUp;
    private final MonotonicClock clock;
    private final NodeMetrics nodeMetrics;
    private final MemoryPools pools;
    private volatile boolean isStopped;

    public ReadService(
            Supplier<Store> store, Environment environment, ReadBarrier readBarrier, BooleanSupplier isCaughtUp) {
        this.store = store;
        this.readers = environment.readers();
        this.clock = environment.monotonicClock();
        this.nodeMetrics = environment.metrics();
        this.pools = environment.condition().memory();
        this.readBarrier = readBarrier;
        this.isCaughtUp = isCaughtUp;
    }

    /// Reads once `barrier` has let the read pass.
    public void current(
            ReadBarrier barrier, Function<Store, CommandResult> read, Consumer<Outcome<CommandResult>> reply) {
        var request = continuation();
        barrier.await(outcome -> {
            switch (outcome) {
                case Outcome.Answered<StoreView> ignored -> reply.accept(answer(request, read));
                case Outcome.Unavailable<StoreView> failure -> reply.accept(failure.retyped());
            }
        });
    }

    /// Reads this member's own state without asking the leader. After a restart, that state may be
    /// older than what this member has returned before. So until the member has caught up, the read
    /// is done linearizably.
    ///
    /// The read leases its memory while it waits for a thread, because it stays in the queue even
    /// if its client leaves. It is refused as overload if that memory is not free.
    ///
    /// @param query what `read` asks for; it is used only to estimate the memory
    public void local(
            Caller caller,
            KeyOperation query,
            Function<Store, CommandResult> read,
            Consumer<Outcome<CommandResult>> reply) {
        if (!isCaughtUp.getAsBoolean()) {
            current(readBarrier, read, reply);
            return;
        }
        MemoryLease memory = pools.get(HeapShare.WORK).open(caller);
        if (!memory.tryGrowTo(READ_BYTES + sizeOf(query))) {
            reply.accept(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
            return;
        }
        var request = continuation();
        readers.execute(() -> {
            memory.close();
            reply.accept(answer(request, read));
        });
    }

    private static long sizeOf(KeyOperation query) {
        if (query instanceof Command.Transaction(var conditions, var success, var failure)) {
            long conditionBytes = conditions.stream()
                    .mapToLong(each -> sizeOf(each.range()) + each.value().length())
                    .sum();
            var operations = Stream.concat(success.stream(), failure.stream());
            return PART_BYTES
                    + conditionBytes
                    + operations.mapToLong(ReadService::sizeOf).sum();
        }
        return query instanceof RangeQuery read ? sizeOf(read.range()) : PART_BYTES;
    }

    private static long sizeOf(KeyRange range) {
        return (long) PART_BYTES + range.from().length() + (range.to() instanceof Bytes to ? to.length() : 0);
    }

    private static MeasuredWork.@Nullable Continuation continuation() {
        return MeasuredWork.ofThread() instanceof MeasuredWork work ? work.continuation() : null;
    }

    /// Runs a read as part of the work for the request that has started it, if that is measured.
    private Outcome<CommandResult> answer(
            MeasuredWork.@Nullable Continuation request, Function<Store, CommandResult> read) {
        try {
            return new Outcome.Answered<>(request == null ? measured(read) : request.run(() -> measured(read)));
        } catch (MeasuredWork.Stopped e) {
            return new Outcome.Unavailable<>(
                    e.isTooLarge() ? Outcome.Reason.TOO_LARGE : Outcome.Reason.OVERLOADED, true);
        }
    }

    private CommandResult measured(Function<Store, CommandResult> read) {
        long beganNanos = clock.nanoTime();
        CommandResult commandResult = onOpenStore(read);
        nodeMetrics.range.observe(clock.nanoTime() - beganNanos);
        OperationCounter.count(commandResult, nodeMetrics);
        return commandResult;
    }

    /// Runs a read on the current store. If a snapshot replaces and closes that store meanwhile,
    /// the read is repeated on the new one.
    private CommandResult onOpenStore(Function<Store, CommandResult> read) {
        while (true) {
            Store current = store.get();
            try {
                return read.apply(current);
            } catch (EngineClosedException e) {
                if (isStopped) {
                    throw e;
                }
                Thread.onSpinWait();
            }
        }
    }

    /// Notes that the member is stopping, so that a read on the closed store fails instead of being
    /// repeated.
    public void stop() {
        isStopped = true;
    }
}
