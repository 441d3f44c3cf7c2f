package io.althing.protocol.nativeapi;

import io.althing.feature.transactions.service.TransactionCoordinator;
import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.platform.TargetNetworks;
import java.time.Duration;

/// Settings of the native API.
///
/// @param healthCheckNetworks where health checks of the registry may connect to
/// @param participantNetworks where HTTP and gRPC participants of transactions may be
/// @param transactionRetention how long transactions that are over can be read
/// @param znodeCleanupInterval how often ZooKeeper's containers and TTL nodes are deleted that are due
record NativeOptions(
        TargetNetworks healthCheckNetworks,
        TargetNetworks participantNetworks,
        Duration transactionRetention,
        Duration znodeCleanupInterval) {
    static final NativeOptions DEFAULT = new NativeOptions(
            TargetNetworks.NONE, TargetNetworks.NONE, TransactionCoordinator.KEEP_ENDED, DueZnodes.INTERVAL);
}
