package io.althing.server.config;

/// The options for distributed tracing: which calls are traced, and where their spans are sent.
///
/// @param url the URL of a collector that receives OTLP over gRPC
/// @param sampledPerMillion how many calls per million are traced even though their client does not
///     trace them
public record TracingOptions(String url, String service, String instance, long sampledPerMillion) {
    public static final long MILLION = 1_000_000;
}
