package io.althing.feature.registry.state.model;

/// How a health check finds out the health.
public enum CheckKind {
    /// Its health changes only when it is reported.
    REPORTED,
    /// [Health#CRITICAL] when it is not reported within the interval.
    TTL,
    HTTP,
    TCP,
    UDP,
    /// The standard health service of gRPC.
    GRPC,
    /// A ping of HTTP/2.
    H2PING,
    /// The health of another instance.
    ALIAS,
    /// A program; only agents run it.
    SCRIPT
}
