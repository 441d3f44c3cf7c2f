package io.althing.platform.read;

import io.althing.node.WriteSource;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the requests of a connection or a stream in the order in which they arrived, although some
/// of them must first wait for the disk. For example, a deletion reads the size of its response
/// before it is proposed. A put that the same client sent later must not overtake the deletion.
///
/// A *sequence* is any object that identifies the connection or stream by its `equals`. While no
/// request of a sequence waits for the disk, a new one runs at once on the calling thread. A delayed
/// request runs with the [WriteSource] and the gRPC context of that thread. Thread-safe.
public final class ArrivalOrder {
    private static final CompletableFuture<Boolean> NO_READ = CompletableFuture.completedFuture(true);

    /// A read, and the callback that is due when the read and all earlier steps are done.
    private record Step(CompletableFuture<?> read, Runnable callback) {}

    private final CacheFirstReads reads;

    /// The steps of each sequence that waits for the disk. The lock of `this` guards the queues and
    /// the changes of the map. A step stays in its queue until its callback has returned.
    private final Map<Object, Queue<Step>> sequences = new ConcurrentHashMap<>();

    public ArrivalOrder(CacheFirstReads reads) {
        this.reads = reads;
    }

    /// Runs a request that reads nothing, after all earlier requests of its sequence.
    public void run(Object sequence, Runnable request) {
        runAfter(sequence, NO_READ, request);
    }

    /// Starts a read at once, and passes its result to `next` after all earlier requests of the
    /// sequence.
    ///
    /// @param read follows the rules of [CacheFirstReads]
    /// @param onFailure is called instead of `next` if the read fails
    public <T> void afterRead(
            Object sequence, Caller caller, Supplier<T> read, Consumer<T> next, Consumer<RequestException> onFailure) {
        CompletableFuture<T> result = reads.read(caller, read);
        runAfter(sequence, result, () -> {
            if (result.isCompletedExceptionally()) {
                onFailure.accept(RequestErrors.of(result.exceptionNow()));
            } else {
                next.accept(result.resultNow());
            }
        });
    }

    private void runAfter(Object sequence, CompletableFuture<?> read, Runnable callback) {
        if (read.isDone() && !sequences.containsKey(sequence)) {
            callback.run();
            return;
        }
        int connection = WriteSource.current();
        var step = new Step(read, Context.current().wrap(() -> WriteSource.resume(connection, callback)));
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
}
