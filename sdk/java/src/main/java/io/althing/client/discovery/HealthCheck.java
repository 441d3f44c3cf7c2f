package io.althing.client.discovery;

import io.althing.api.mapping.Mapping;
import java.time.Duration;

/// A health check that the members of the cluster run against an instance. An instance is PASSING
/// until one of its checks fails. A check also fails if its target is outside the networks that the
/// members' `--health-check-networks` flag allows.
///
/// @param target a URL for HTTP; `host:port` for TCP; `host:port` or `host:port/service` for gRPC
/// @param interval the time between two runs; at least 1 s
/// @param timeout the timeout of one run; at most the interval
/// @param failures how many runs in a row must fail before the instance is CRITICAL
public record HealthCheck(Kind kind, String target, Duration interval, Duration timeout, int failures) {
    private static final Mapping<HealthCheck, io.althing.api.v1.HealthCheck> MESSAGE = Mapping.of(
                    HealthCheck.class, io.althing.api.v1.HealthCheck.class)
            .copy("failuresBeforeCritical", "failures")
            .omit("successesBeforePassing");

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int FAILURES = 2;

    /// The protocol with which the check probes its target.
    public enum Kind {
        /// Passes with a status of 200 to 299; 429 is a warning.
        HTTP,
        /// Passes if a connection can be opened.
        TCP,
        /// Calls gRPC's standard health service.
        GRPC
    }

    /// Returns an HTTP check that runs every 10 s with a timeout of 5 s. Two failures in a row make
    /// the instance CRITICAL.
    public static HealthCheck http(String url) {
        return new HealthCheck(Kind.HTTP, url, INTERVAL, TIMEOUT, FAILURES);
    }

    /// Returns a TCP check of `host:port`, with the same timing as [#http].
    public static HealthCheck tcp(String address) {
        return new HealthCheck(Kind.TCP, address, INTERVAL, TIMEOUT, FAILURES);
    }

    /// Returns a gRPC check of `host:port` or `host:port/service`, with the same timing as [#http].
    public static HealthCheck grpc(String address) {
        return new HealthCheck(Kind.GRPC, address, INTERVAL, TIMEOUT, FAILURES);
    }

    /// Returns a copy with another interval. A timeout that is longer than the interval is reduced
    /// to it.
    public HealthCheck every(Duration other) {
        Duration atMost = timeout.compareTo(other) < 0 ? timeout : other;
        return new HealthCheck(kind, target, other, atMost, failures);
    }

    io.althing.api.v1.HealthCheck toWire() {
        return MESSAGE.apply(this);
    }
}
