package io.althing.platform.feature;

import io.althing.api.v1.LookActivityResponse;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.grpc.BindableService;
import java.util.List;

/// The services of a feature at one member.
///
/// The server asks for services and routes once, after the start. At a stop it calls [#drain], closes
/// the ports, and then calls [#close].
public interface RunningFeature extends MetricsSource, AutoCloseable {
    /// Returns a feature that has these native services, and nothing else that runs.
    static RunningFeature serving(BindableService... services) {
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(services);
            }
        };
    }

    /// Returns the feature's part of the native API: services that are generated from `.proto` files.
    /// Each method declares its permission there with the option `althing.v1.method`, and is served as
    /// JSON too. Callers are authenticated before a handler runs. Handlers run on the event loop of all
    /// clients and must not block.
    default List<BindableService> nativeServices() {
        return List.of();
    }

    /// Returns further paths on the client port.
    default List<HttpRoute> httpRoutes() {
        return List.of();
    }

    /// Adds to what operators see of this member's clients. Any thread; must not block.
    default void describeActivity(LookActivityResponse.Builder activity) {}

    @Override
    default void writeMetrics(PrometheusText out) {}

    /// Ends streams, so that their clients continue at another member. Does not block.
    default void drain() {}

    /// Stops the background work. Connections are closed; the member still runs.
    @Override
    default void close() {}
}
