package io.althing.protocol.consul.http;

import io.althing.node.Outcome;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.consul.http.SharedResponses.Shared;
import io.althing.store.StoreView;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// Answers reads, at once or after a change. Reads are linearizable unless their client accepts an
/// older state.
public final class QueryRunner implements AutoCloseable {
    private static final int THREADS = 2;

    /// A result from more keys takes long: such reads have a thread of their own, so that a few
    /// clients that read everything do not delay the others.
    private static final int LONG_READ_KEYS = 2_000;

    /// What distinguishes requests of clients that get the same result.
    private static final Set<String> OF_CLIENT =
            Set.of("index", "wait", "hash", "token", "stale", "max_stale", "consistent", "cached");

    private final ProtocolContext context;
    private final ExecutorService readers;
    private final ExecutorService longReader;
    private final SharedResponses sharedResponses = new SharedResponses();
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    public QueryRunner(ProtocolContext context) {
        this.context = context;
        this.readers = Executors.newFixedThreadPool(THREADS, context.threads("consul"));
        this.longReader = Executors.newSingleThreadExecutor(context.threads("consul-long"));
        context.waitingCalls().register("consul_query", waitingCallMetrics);
    }

    /// Runs a part of the handling where it may take time and read from the disk.
    void onReader(ApiCall call, Runnable part) {
        execute(readers, call, part);
    }

    private static void execute(ExecutorService executor, ApiCall call, Runnable part) {
        try {
            executor.execute(() -> call.run(part));
        } catch (RejectedExecutionException _) {
            call.respond(ApiErrors.of(Outcome.Reason.STOPPED));
        }
    }

    void answer(ApiCall call, BlockingQuery query) {
        var reading = new Reading(call, query, ReadOptions.of(call));
        // A copy of another registry needs no leader here.
        if (reading.options.isStale() || call.registry().isCopy()) {
            reading.onReader(reading::begin);
        } else {
            context.member()
                    .awaitLinearizable(outcome -> reading.onReader(() -> {
                        ApiErrors.check(outcome);
                        reading.begin();
                    }));
        }
    }

    @Override
    public void close() {
        readers.shutdown();
        longReader.shutdown();
    }

    /// One read of one client.
    private final class Reading implements StreamObserver<ApiResponse> {
        private final ApiCall call;
        private final BlockingQuery query;
        private final ReadOptions options;

        private final SharedResponses.Key sharedAs;

        Reading(ApiCall call, BlockingQuery query, ReadOptions options) {
            this.call = call;
            this.query = query;
            this.options = options;
            var parameters = new TreeMap<>(call.parameters());
            parameters.keySet().removeAll(OF_CLIENT);
            this.sharedAs = new SharedResponses.Key(call.caller().user(), call.path(), parameters);
        }

        private void onReader(Runnable part) {
            boolean isLong = store().keys(query.module()).count(range()) > LONG_READ_KEYS;
            execute(isLong ? longReader : readers, call, part);
        }

        void begin() {
            Shared shared = sharedResponses.acquire(sharedAs);
            try {
                long revision = store().revision();
                if (isNews(shared)) {
                    call.respond(response(shared));
                } else {
                    await(revision);
                }
            } finally {
                sharedResponses.release(sharedAs);
            }
        }

        private KeyRange range() {
            return query.range().apply(store().keys(query.module()));
        }

        private StoreView store() {
            return context.member().store();
        }

        /// Whether the client has another result than the current one. An index from the future is
        /// that of an earlier cluster, before a backup was restored.
        private boolean isNews(Shared shared) {
            if (!options.hash().isEmpty()) {
                return !options.hash().equals(response(shared).headers().get(ApiResponse.CONTENT_HASH));
            }
            long known = options.index();
            KeyspaceView keys = store().keys(query.module());
            return known == 0 || shared.index(keys, query) > known || Long.compareUnsigned(known, keys.revision()) > 0;
        }

        private ApiResponse response(Shared shared) {
            while (true) {
                try {
                    ApiResponse response = shared.response(store(), query);
                    return options.isCached() ? response.with("X-Cache", "HIT").with("Age", "0") : response;
                } catch (VersionCompactedException _) {
                    // There is a later state.
                }
            }
        }

        /// @param revision the client has the result of this one
        private void await(long revision) {
            WaitingCall<ApiResponse> waiting = context.waitingCalls().movable(this, waitingCallMetrics);
            call.onDisconnect(waiting::cancel);
            waiting.setTimeout(options.timeoutMillis(), () -> onReader(() -> respond(waiting)));
            follow(waiting, revision + 1);
        }

        private void respond(WaitingCall<ApiResponse> waiting) {
            Shared shared = sharedResponses.acquire(sharedAs);
            try {
                respond(waiting, shared);
            } finally {
                sharedResponses.release(sharedAs);
            }
        }

        private void respond(WaitingCall<ApiResponse> waiting, Shared shared) {
            try {
                waiting.onNext(response(shared));
            } catch (RuntimeException e) {
                // The exception becomes the response.
                waiting.cancel();
                throw e;
            }
        }

        private void follow(WaitingCall<ApiResponse> waiting, long from) {
            waiting.hold(() -> {
                Shared shared = sharedResponses.acquire(sharedAs);
                var changes = context.watch(
                        store().watches(query.module()),
                        range(),
                        from,
                        events -> onReader(() -> changed(waiting, shared, events)));
                return () -> {
                    changes.close();
                    sharedResponses.release(sharedAs);
                };
            });
        }

        private void changed(WaitingCall<ApiResponse> waiting, Shared shared, PollResult events) {
            if (waiting.isOver()) {
                return;
            }
            long revision = store().revision();
            if (isNews(shared)) {
                respond(waiting, shared);
            } else if (events instanceof PollResult.Compacted) {
                follow(waiting, revision + 1);
            }
        }

        @Override
        public void onNext(ApiResponse response) {
            call.respond(response);
        }

        /// The member stops, or has lost its leader.
        @Override
        public void onError(Throwable cause) {
            call.respond(new ApiException(500, "No cluster leader"));
        }

        @Override
        public void onCompleted() {}
    }
}
