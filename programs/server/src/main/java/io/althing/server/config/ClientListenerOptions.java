package io.althing.server.config;

import io.althing.server.proxy.TrustedProxies;
import java.time.Duration;
import java.util.List;

/// The options of the client ports, other than their addresses.
///
/// @param metricsUrls additional URLs that serve only metrics and health checks
/// @param hasGateway whether the API is also served as JSON
/// @param isExtensive whether the metrics include latency histograms of gRPC calls
/// @param origins the origins of web pages that may call the API from a browser; `*` allows all
/// @param hosts the host names that HTTP requests may address; `*` allows all, and an empty list
///     selects the default of each port
/// @param proxies the proxies that may name the clients of their connections and requests
/// @param callsMax the maximum number of open calls on one connection
/// @param rangeBytesMax the maximum memory for one response; 0 means half of `rangesBytesMax`
/// @param rangesBytesMax the maximum memory for all responses in flight; 0 means a quarter of the
///     heap
/// @param pingMin the minimum time between a client's pings; a client that pings more often is
///     disconnected
/// @param pingAfter the idle time after which the server pings a client; zero disables these pings
/// @param pingTimeout the time in which a client must respond to a ping, or else it is disconnected
/// @param slowAfter the duration above which a request is listed as slow
public record ClientListenerOptions(
        List<String> metricsUrls,
        boolean hasGateway,
        boolean isExtensive,
        List<String> origins,
        List<String> hosts,
        TrustedProxies proxies,
        int callsMax,
        long rangeBytesMax,
        long rangesBytesMax,
        Duration pingMin,
        Duration pingAfter,
        Duration pingTimeout,
        Duration slowAfter) {
    public ClientListenerOptions {
        metricsUrls = List.copyOf(metricsUrls);
        origins = List.copyOf(origins);
        hosts = List.copyOf(hosts);
    }
}
