package io.althing.protocol.etcd;

import java.time.Duration;

/// The settings of the etcd API.
///
/// @param version the etcd version that `Status` reports, which clients parse
/// @param requestMaxBytes the maximum size of a request
/// @param txnOperationsMax the most compares in a transaction, and the most operations in each of
///     its branches
/// @param learnersMax the most learners that clients can add
/// @param progressInterval the time between progress notifications for watches without events
/// @param quotaBytes the storage quota that `Status` reports, or 0 for none
public record EtcdOptions(
        String version,
        int requestMaxBytes,
        int txnOperationsMax,
        int learnersMax,
        Duration progressInterval,
        long quotaBytes) {
    public static final EtcdOptions DEFAULT = new EtcdOptions("3.6.14", 1_572_864, 128, 1, Duration.ofMinutes(10), 0);
}
