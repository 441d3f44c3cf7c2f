package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs one user's edits of a namespace one after the other. Of concurrent edits only one could
/// succeed, so their retries would take quadratic time. Thread-safe.
final class EditQueues {
    @Limit(
            of = "wait of an edit for the user's earlier edits of the namespace",
            per = Limit.Per.REQUEST,
            beyond = "refused when its turn comes")
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final int OVERHEAD_BYTES = 4 << 10;

    private final Map<Map.Entry<String, NamespaceId>, CompletableFuture<Void>> lastEnds = new ConcurrentHashMap<>();
    private final ProtocolContext context;

    EditQueues(ProtocolContext context) {
        this.context = context;
    }

    /// Starts an edit in its turn, unless its client has left.
    ///
    /// @param bytes the size of the request's body, which stays in memory while the edit waits
    CompletableFuture<Long> submit(Caller caller, NamespaceId id, long bytes, Supplier<CompletableFuture<Long>> edit) {
        var memory = context.member().memory(HeapShare.WORK).open(caller);
        if (!memory.tryGrowTo(OVERHEAD_BYTES + 2 * bytes)) {
            memory.close();
            return CompletableFuture.failedFuture(RequestErrors.of(Outcome.Reason.OVERLOADED));
        }
        long beganNanos = System.nanoTime();
        var scope = WorkScope.inherit("edit of a draft");
        var key = Map.entry(String.valueOf(caller.user()), id);
        var end = new CompletableFuture<Void>();
        var before = lastEnds.put(key, end);
        return (before == null ? CompletableFuture.completedFuture(null) : before)
                .thenComposeAsync(
                        _ -> System.nanoTime() - beganNanos < WAIT_MAX.toNanos()
                                ? scope.run(edit)
                                : CompletableFuture.failedFuture(RequestErrors.of(Outcome.Reason.OVERLOADED)),
                        context.watchExecutor())
                .whenComplete((_, _) -> {
                    memory.close();
                    lastEnds.remove(key, end);
                    end.complete(null);
                })
                // Cancelling the original future would block the queue.
                .copy();
    }
}
