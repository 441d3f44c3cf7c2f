package io.althing.platform.feature;

import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.grpc.BindableService;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The services of a feature at one member, as [Feature#start] returns them.
///
/// The server calls the methods that return services and routes once, after the start. At shutdown
/// it calls [#drain], closes the ports, and then calls [#close].
public interface RunningFeature extends MetricsSource, AutoCloseable {
    /// Creates a running feature that only serves these native services, and needs no shutdown.
    static RunningFeature serving(BindableService... services) {
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(services);
            }
        };
    }

    /// Returns the feature's part of the native API: gRPC services that are generated from `.proto`
    /// files. Each method must declare its permission there with the option `althing.v1.method`. It
    /// is served as JSON too. Callers are authenticated before a handler runs. Handlers run on an
    /// event loop that many clients share, and must not block.
    default List<BindableService> nativeServices() {
        return List.of();
    }

    /// Creates what the clients of a new team expect to exist, such as a parent node. It must
    /// succeed if that exists already, because `ctl team update` calls it again. Must not block.
    ///
    /// @param caller the user who adds the team, who has all permissions
    default CompletableFuture<?> prepareTeam(Caller caller, Team team) {
        return CompletableFuture.completedFuture(true);
    }

    /// Returns additional HTTP routes that the feature serves on the client port.
    default List<HttpRoute> httpRoutes() {
        return List.of();
    }

    @Override
    default void writeMetrics(PrometheusText out) {}

    /// Ends the feature's open streams at shutdown, so that their clients continue at another
    /// member. Must not block.
    default void drain() {}

    /// Stops the feature's own background work, and releases its resources. At this point
    /// connections are closed, but the member is still running.
    @Override
    default void close() {}
}
