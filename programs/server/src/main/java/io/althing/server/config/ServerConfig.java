package io.althing.server.config;

import io.althing.node.ApplyStep;
import io.althing.node.StorageQuota;
import io.althing.node.maintenance.CompactionPolicy;
import io.althing.platform.authentication.JwtOptions;
import io.althing.platform.endpoint.BrowserRules;
import io.althing.platform.settings.ListenUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The checked configuration of one member.
///
/// @param journalDirectory within the data directory, or on another disk
/// @param initialCluster peer URLs by member name, this member's among them
/// @param isClusterNamed whether the operator named the founding members
/// @param discovery where founding members find each other; null if they are named
/// @param isJoining whether the member joins a cluster that exists
/// @param isAutoRepair whether a member with damaged files replaces itself by a new one
/// @param isForceNewCluster whether the member continues alone, as a new cluster, with the data on
///     its disk
/// @param isReconfigurationStrict whether members change only while a majority has been connected
/// @param tracing null for no spans
/// @param jwt null for simple tokens
/// @param backup null for none
/// @param protocols those that are on, ordered by name
/// @param isPlaintextAllowed whether passwords and data may be sent to other systems without TLS
public record ServerConfig(
        String name,
        Path dataDirectory,
        Path journalDirectory,
        List<String> listenClientUrls,
        List<String> advertiseClientUrls,
        List<String> listenPeerUrls,
        List<String> advertisePeerUrls,
        Map<String, List<String>> initialCluster,
        boolean isClusterNamed,
        @Nullable ClusterDiscoveryOptions discovery,
        String initialClusterToken,
        boolean isJoining,
        boolean isAutoRepair,
        boolean isForceNewCluster,
        boolean isReconfigurationStrict,
        Duration heartbeat,
        Duration electionTimeout,
        long snapshotCount,
        long catchUpEntries,
        long snapshotSendRateBytes,
        int requestMaxBytes,
        StorageQuota storageQuota,
        CompactionPolicy compaction,
        Duration slowApply,
        Duration stateCheck,
        int featureLevelMax,
        List<ApplyStep> skippedSteps,
        Duration tokenLife,
        int bcryptCost,
        ClientListenerOptions clients,
        LogOptions logs,
        @Nullable TracingOptions tracing,
        ServerTlsOptions tls,
        @Nullable JwtOptions jwt,
        @Nullable BackupOptions backup,
        List<EnabledProtocol> protocols,
        boolean isPlaintextAllowed) {
    /// Returns the host names and origins that HTTP requests to this member may have.
    public BrowserRules browserRules() {
        var own = Stream.of(listenClientUrls, advertiseClientUrls, advertisePeerUrls, clients.metricsUrls())
                .flatMap(List::stream);
        var ofProtocols = protocols.stream()
                .flatMap(protocol -> protocol.listenUrls().stream())
                .map(ListenUrl::toString);
        List<String> names = Stream.concat(own, ofProtocols)
                .map(url -> BrowserRules.hostName(url.substring(url.indexOf("://") + "://".length())))
                .toList();
        return new BrowserRules(clients.hosts(), names, clients.origins());
    }

    /// Reads flags of `serve`, and ignores the environment.
    ///
    /// @throws UsageException if flags are unknown or have invalid values; the message has a line
    ///     for each
    public static ServerConfig of(List<String> arguments) throws UsageException {
        return ServerConfigParser.parse(Settings.read(arguments, Map.of()));
    }
}
