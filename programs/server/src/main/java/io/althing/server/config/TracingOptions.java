package io.althing.server.config;

/// Which spans are sent, and where to.
///
/// @param url of a receiver of OTLP over gRPC
/// @param sampledPerMillion how many calls in a million are traced although their client does not
///     trace them
public record TracingOptions(String url, String service, String instance, long sampledPerMillion) {
    public static final long MILLION = 1_000_000;
}
