package io.althing.protocol.kubernetes.http;

import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.scope.WorkScope;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Moves each request from the event loop to its own thread, finds its route, authenticates its
/// user, and sends failures as a Kubernetes `Status`.
public final class KubernetesRouter {
    private final HttpRouter<KubernetesRoute> router;
    private final Executor threads;
    private final CallsInProgress calls;
    private final Function<KubernetesCall, Supplier<UserInfo>> users;
    private final Predicate<KubernetesCall> interceptor;

    /// @param users authenticates a request, and returns a supplier of its current user
    /// @param interceptor sees each request first, and returns true if it has responded to the request
    public KubernetesRouter(
            List<KubernetesRoute> routes,
            Executor threads,
            CallsInProgress calls,
            Function<KubernetesCall, Supplier<UserInfo>> users,
            Predicate<KubernetesCall> interceptor) {
        this.router = new HttpRouter<>(routes);
        this.threads = threads;
        this.calls = calls;
        this.users = users;
        this.interceptor = interceptor;
    }

    public List<KubernetesRoute> routes() {
        return router.routes();
    }

    public void accept(HttpExchange exchange) {
        var call = new KubernetesCall(exchange, calls);
        WorkScope scope = WorkScope.inherit("request to Kubernetes' API");
        threads.execute(() -> {
            try (var _ = scope.begin()) {
                if (!interceptor.test(call)) {
                    serve(call);
                }
            } catch (RuntimeException | Error e) {
                call.fail(e);
            } finally {
                call.end();
            }
        });
    }

    private void serve(KubernetesCall call) {
        // The Go client sends the name of its program, as in `kubectl/v1.34.0 (linux/amd64) kubernetes/f28b4c9`.
        String agent = call.header("User-Agent");
        if (agent.contains(" kubernetes/")) {
            call.activity().application(agent.substring(0, agent.indexOf('/')));
        }
        switch (router.find(call.method(), call.path())) {
            case HttpRouter.Found<KubernetesRoute>(var route, var _) -> {
                if (route.access() != RouteAccess.PUBLIC) {
                    call.identify(users.apply(call));
                }
                route.handler().accept(call);
            }
            case HttpRouter.Missing<KubernetesRoute>(var allowed) ->
                throw allowed.isEmpty()
                        ? StatusResponses.unknownPath()
                        : StatusResponses.methodNotAllowed(
                                "this path has only the methods " + String.join(", ", allowed));
        }
    }
}
