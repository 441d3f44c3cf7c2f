package io.althing.platform.read;

import io.althing.node.WriteSource;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.engine.CacheMiss;
import io.althing.store.engine.CacheOnly;
import io.althing.store.memory.MemoryPool;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads this member's local state for threads that must not wait for the disk, such as event loops
/// and timers. Any read of a key may need the disk, even a count. So a read is first tried on the
/// calling thread with only the store's caches, and is repeated on a reader thread if they lack
/// something. A read of thousands of keys is repeated there too, even if all of them are cached. No
/// permissions are checked. Thread-safe.
///
/// The functions that are passed as `read` follow these rules:
///
/// - They have no side effects, because they can be aborted at any access to the store.
/// - They use only data that is safe to read from another thread.
/// - They get their views from the store in each call, because a compaction can invalidate a view.
/// - They do not catch [CacheMiss], and do not return null.
public final class CacheFirstReads {
    /// The threads mostly wait for the disk, so their number does not depend on the processors.
    private static final int THREADS = 8;

    @Limit(
            of = "reads that have missed the cache and wait for a thread at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 20_000;

    private static final String READ_NAME = "read of local state";

    private final ReadQueue misses;

    /// A read of a sequence, and the callback that is due when the read and all earlier steps are
    /// done.
    private record Step(CompletableFuture<?> read, Runnable callback) {}

    /// The steps of each sequence that waits for the disk. The lock of `this` guards the queues and
    /// the changes of the map. A step stays in its queue until its callback has returned.
    private final Map<Object, Queue<Step>> sequences = new ConcurrentHashMap<>();

    public CacheFirstReads(ThreadFactory threads, MemoryPool memory) {
        this.misses = ReadQueue.withThreads(READ_NAME, THREADS, threads, WAITING_MAX, memory);
    }

    /// Runs a read on the calling thread if all of its data is cached. Use this where the result is
    /// only a hint, or where the caller handles the miss itself.
    ///
    /// @return the result, or null if the read needs the disk or is long
    public static <T> @Nullable T ifCached(Supplier<T> read) {
        try {
            return WorkScope.ensure(READ_NAME, () -> CacheOnly.call(read));
        } catch (CacheMiss _) {
            return null;
        }
    }

    /// Runs a read. If it is short and its data is cached, the returned future is already
    /// complete. Otherwise it completes on a reader thread. It fails if the read throws, or with
    /// `RESOURCE_EXHAUSTED` if too many reads wait.
    ///
    /// @param caller the user whose turn the read takes if it must wait for a thread
    public <T> CompletableFuture<T> read(Caller caller, Supplier<T> read) {
        try {
            T cached = ifCached(read);
            return cached == null ? readOnReader(caller, read) : CompletableFuture.completedFuture(cached);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Works like [#read], but goes to a reader thread at once. Use this after [#ifCached] has
    /// returned null.
    public <T> CompletableFuture<T> readOnReader(Caller caller, Supplier<T> read) {
        return misses.submit(caller, ScopeMemory.current().claimRequest(), () -> OwnState.read(read));
    }

    /// Runs a read, and passes its result to `next`. The callbacks of one sequence are called in
    /// the order of these calls, so a cached read does not overtake one that waits for the disk.
    /// They run with the [WriteSource] and the gRPC context of the calling thread.
    ///
    /// @param sequence identifies the sequence by its `equals`, such as a stream or the number of a
    ///     connection
    /// @param onFailure is called instead of `next` if the read fails
    public <T> void readInOrder(
            Object sequence, Caller caller, Supplier<T> read, Consumer<T> next, Consumer<RequestException> onFailure) {
        CompletableFuture<T> result = read(caller, read);
        if (result.isDone() && !sequences.containsKey(sequence)) {
            deliver(result, next, onFailure);
            return;
        }
        int connection = WriteSource.current();
        Runnable callback =
                Context.current().wrap(() -> WriteSource.resume(connection, () -> deliver(result, next, onFailure)));
        var step = new Step(result, callback);
        if (append(sequence, step)) {
            runSteps(sequence, step);
        }
    }

    /// Runs the callbacks of a sequence from `first` on, and pauses at a read that is not done.
    private void runSteps(Object sequence, Step first) {
        for (Step step = first; step != null; step = removeAndGetNext(sequence)) {
            if (!step.read.isDone()) {
                Step awaited = step;
                Background.logFailure(step.read.handle((_, _) -> awaited).thenAccept(done -> runSteps(sequence, done)));
                return;
            }
            // An exception in one callback must not stall the sequence.
            Background.logFailure(CompletableFuture.runAsync(step.callback, Runnable::run));
        }
    }

    /// Adds a step to a sequence, and returns whether it is the only one.
    private synchronized boolean append(Object sequence, Step step) {
        Queue<Step> steps = sequences.computeIfAbsent(sequence, _ -> new ArrayDeque<>());
        steps.add(step);
        return steps.size() == 1;
    }

    private synchronized @Nullable Step removeAndGetNext(Object sequence) {
        Queue<Step> steps = Objects.requireNonNull(sequences.get(sequence));
        steps.remove();
        if (steps.isEmpty()) {
            sequences.remove(sequence);
        }
        return steps.peek();
    }

    private static <T> void deliver(
            CompletableFuture<T> result, Consumer<T> next, Consumer<RequestException> onFailure) {
        if (result.isCompletedExceptionally()) {
            onFailure.accept(RequestErrors.of(result.exceptionNow()));
        } else {
            next.accept(result.resultNow());
        }
    }
}
