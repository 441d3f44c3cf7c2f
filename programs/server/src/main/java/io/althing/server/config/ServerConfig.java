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

/// The validated configuration of one member.
///
/// @param journalDirectory the directory of the journal, either inside the data directory or on
///     another disk
/// @param initialCluster the peer URLs of the initial members by member name, including this member
/// @param isClusterNamed whether the operator has listed the initial members in `--initial-cluster`
/// @param discovery the cluster through which the initial members find each other; null if
///     discovery is not used
/// @param isJoining whether the member joins an existing cluster
/// @param isAutoRepair whether a member with damaged files replaces itself with a new member
/// @param isForceNewCluster whether the member continues alone, as a new cluster, with the data on
///     its disk
/// @param acceptsDataLoss whether the program rebuilds a damaged data directory instead of serving
/// @param isReconfigurationStrict whether members may be added and removed only after a majority
///     has been connected for some seconds
/// @param warmUp how long the member must follow the log to be warm; zero to turn that off
/// @param checksInitialState whether the member serves clients only after a majority has confirmed
///     its state
/// @param tracing the options for distributed tracing; null if tracing is disabled
/// @param jwt the options for JSON Web Tokens; null if simple tokens are used
/// @param backup the options for automatic backups; null if none are configured
/// @param standby the primary to follow; null if none is configured
/// @param protocols the enabled protocols, ordered by name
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
        boolean acceptsDataLoss,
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
        Duration warmUp,
        Duration stateCheck,
        boolean checksInitialState,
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
        @Nullable StandbyOptions standby,
        List<EnabledProtocol> protocols,
        boolean isPlaintextAllowed) {
    /// Returns the rules that say which host names and origins this member accepts in HTTP
    /// requests.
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

    /// Parses the flags of `serve`, without looking at environment variables.
    ///
    /// @throws UsageException if flags are unknown or have invalid values; the message has one line
    ///     for each error
    public static ServerConfig of(List<String> arguments) throws UsageException {
        return ServerConfigParser.parse(Settings.read(arguments, Map.of()));
    }
}
