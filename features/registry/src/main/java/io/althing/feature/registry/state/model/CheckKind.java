package io.althing.feature.registry.state.model;

/// The ways in which a health check can determine health.
public enum CheckKind {
    /// The check is never run. Its health changes only when a client reports it.
    REPORTED,
    /// A client must report the health within each interval. Otherwise the check becomes
    /// [Health#CRITICAL].
    TTL,
    HTTP,
    TCP,
    UDP,
    /// The check calls gRPC's standard health service.
    GRPC,
    /// The check sends an HTTP/2 ping.
    H2PING,
    /// The check mirrors the health of another instance or node.
    ALIAS,
    /// The check runs a program. Only agents run such checks.
    SCRIPT
}
