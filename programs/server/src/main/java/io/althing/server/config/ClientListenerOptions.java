package io.althing.server.config;

import java.time.Duration;
import java.util.List;

/// Options of the ports for clients, besides their addresses.
///
/// @param metricsUrls where metrics and health are served, and nothing else
/// @param hasGateway whether the API is served as JSON too
/// @param isExtensive whether the time that calls take is measured
/// @param origins origins whose pages may call the API from a browser; `*` for all
/// @param hosts host names that HTTP requests may be for; `*` for all, and none for the default of each port
/// @param callsMax most open calls on one connection
/// @param rangeBytesMax most memory of one response; 0 for half of `rangesBytesMax`
/// @param rangesBytesMax most memory of all responses in flight; 0 for a quarter of the heap
/// @param pingMin a client that pings more often is disconnected
/// @param pingAfter a silent client is pinged after this time; zero for never
/// @param pingTimeout a client that does not respond to a ping in this time is disconnected
/// @param slowAfter a request that takes longer is listed as slow
public record ClientListenerOptions(
        List<String> metricsUrls,
        boolean hasGateway,
        boolean isExtensive,
        List<String> origins,
        List<String> hosts,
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
