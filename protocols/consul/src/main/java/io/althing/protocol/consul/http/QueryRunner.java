package io.althing.protocol.consul.http;

import io.althing.feature.consul.state.Confirmations;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KeyScope;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.consul.http.SharedResponses.Shared;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Executes [BlockingQuery]s: it responds at once, or waits for a change if the client already has
/// the current result. Reads are linearizable unless the client accepts a stale state.
public final class QueryRunner {
    /// The parameters that do not affect the result. Requests that differ only in these parameters
    /// can share a response.
    private static final Set<String> PER_CLIENT_PARAMETERS =
            Set.of("index", "wait", "hash", "token", "stale", "max_stale", "consistent", "cached");

    private final ProtocolContext context;
    private final SharedResponses sharedResponses;
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    public QueryRunner(ProtocolContext context) {
        this.context = context;
        this.sharedResponses =
                new SharedResponses(() -> context.member().store().sites().lostWrites());
        context.waitingCalls().register("consul_query", waitingCallMetrics);
    }

    /// Executes a query.
    ///
    /// @param name the keys that the query reads; null for a query on other data
    void answer(ApiCall call, BlockingQuery query, @Nullable KeyScope name) {
        new Reading(call, query, name).begin(false);
    }

    /// The execution of one query for one client.
    private final class Reading implements StreamObserver<Runnable> {
        private final ApiCall call;
        private final BlockingQuery query;
        private final @Nullable KeyScope name;
        private final ReadOptions options;
        private final StateAccess<?> state;
        private final ReadPermission unchangedRights;
        private final SharedResponses.Key sharedAs;
        private final boolean showsRevision;

        Reading(ApiCall call, BlockingQuery query, @Nullable KeyScope name) {
            this.call = call;
            this.query = query;
            this.name = name;
            this.options = ReadOptions.of(call);
            this.state = context.access(query.stateMachine()).sizedFor(query.range());
            this.unchangedRights = state.unchangedRights(call.caller());
            var parameters = new TreeMap<>(call.parameters());
            parameters.keySet().removeAll(PER_CLIENT_PARAMETERS);
            this.sharedAs = new SharedResponses.Key(call.caller(), call.path(), parameters, call.routeToOwnService());
            this.showsRevision = query.showsRevision().test(call.permissions());
        }

        /// Reads the state, and then responds or waits.
        ///
        /// @param isOver whether the wait has already ended
        void begin(boolean isOver) {
            // A copy of another data centre's registry is read without asking the leader.
            boolean isStale = options.isStale() || call.registry().isCopy();
            var consistency = isStale ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE;
            Background.logFailure(
                    state.read(call.caller(), ReadPermissions.FILTERED, consistency, keys -> next(keys, isOver))
                            .thenAccept(next -> next.orElse(this::await).run())
                            .whenComplete((_, failure) -> call.fail(failure)));
        }

        /// Returns what to do next, or nothing if the query should wait for a change. Every read
        /// checks the confirmation, because a migration can switch while the query waits.
        private Optional<Runnable> next(KeyspaceView keys, boolean isOver) {
            if (name instanceof KeyScope needed && !Confirmations.hasAll(keys, List.of(needed)) && mayRead(needed)) {
                throw Confirmations.refusal();
            }
            return result(keys, isOver).map(response -> () -> call.respond(response));
        }

        private boolean mayRead(KeyScope needed) {
            var key = ConsulView.nameOfKey(needed.key());
            return needed.isPrefix()
                    ? call.permissions().allowsPartOf(key)
                    : call.permissions().allows(key);
        }

        /// Returns the response, or nothing if the client already has the current result and should
        /// keep waiting.
        ///
        /// @param isOver whether the wait has ended, so that a response is returned in any case
        private Optional<ApiResponse> result(KeyspaceView keys, boolean isOver) {
            Shared shared = sharedResponses.acquire(sharedAs);
            try {
                return isOver || hasChanged(shared, keys) ? Optional.of(response(shared, keys)) : Optional.empty();
            } catch (ApiException e) {
                return Optional.of(ApiResponse.text(e.status(), e.text()));
            } finally {
                sharedResponses.release(sharedAs);
            }
        }

        /// Returns whether the result differs from the one that the client has. An index above the
        /// store's revision also counts as outdated, because it comes from before a backup was
        /// restored.
        private boolean hasChanged(Shared shared, KeyspaceView keys) {
            if (!options.hash().isEmpty()) {
                return !options.hash().equals(response(shared, keys).headers().get(ApiResponse.CONTENT_HASH));
            }
            long known = options.index();
            if (hasContentIndex(keys)) {
                return ContentIndex.of(sharedResponse(shared, keys), known) != known;
            }
            return known == 0 || shared.index(keys, query) > known || Long.compareUnsigned(known, keys.revision()) > 0;
        }

        private ApiResponse response(Shared shared, KeyspaceView keys) {
            ApiResponse response = sharedResponse(shared, keys);
            if (hasContentIndex(keys)) {
                response = response.with(ApiResponse.INDEX, Long.toString(ContentIndex.of(response, options.index())));
            }
            return options.isCached() ? response.with("X-Cache", "HIT").with("Age", "0") : response;
        }

        private ApiResponse sharedResponse(Shared shared, KeyspaceView keys) {
            return shared.response(keys, context.member().store().auth(), query);
        }

        /// All members must know both kinds of index. Otherwise a client that alternates between an
        /// old and a new member would never block.
        private boolean hasContentIndex(KeyspaceView keys) {
            return !showsRevision && keys.featureLevel() >= FeatureLevel.THIRD;
        }

        private void await() {
            WaitingCall<Runnable> waiting = context.waitingCalls().movable(this, waitingCallMetrics);
            call.onDisconnect(waiting::cancel);
            waiting.setTimeout(options.timeoutMillis(), () -> finish(waiting, ReadPermissions.FILTERED));
            waiting.hold(() -> {
                Subscription changes = state.observe(
                        call.caller(),
                        unchangedRights,
                        Consistency.SERIALIZABLE,
                        keys -> Observed.of(next(keys, false), query.range().apply(keys)),
                        Observer.of(news -> news.ifPresent(waiting::onNext), error -> ended(waiting, error)));
                sharedResponses.acquire(sharedAs);
                return () -> {
                    changes.close();
                    sharedResponses.release(sharedAs);
                };
            });
        }

        /// Handles an error that ends the wait. If the user's permissions have changed, the client
        /// gets the result that it may read now. If the user was deleted, the client gets an error.
        private void ended(WaitingCall<Runnable> waiting, RequestException error) {
            if (error.kind() == ErrorKind.PERMISSION_DENIED) {
                finish(waiting, call.caller().user() == null ? ReadPermissions.FILTERED : ReadPermission.ANY_USER);
            } else {
                waiting.onError(error);
            }
        }

        private void finish(WaitingCall<Runnable> waiting, ReadPermission permission) {
            Background.logFailure(state.read(
                            call.caller(), permission, Consistency.SERIALIZABLE, keys -> next(keys, true))
                    .whenComplete((last, failure) -> {
                        if (failure == null) {
                            last.ifPresent(waiting::onNext);
                        } else {
                            waiting.onError(failure);
                        }
                    }));
        }

        @Override
        public void onNext(Runnable next) {
            next.run();
        }

        @Override
        public void onError(Throwable cause) {
            call.fail(cause);
        }

        @Override
        public void onCompleted() {}
    }
}
