package io.althing.server.config;

import io.althing.cli.migrate.load.InitialPath;
import io.althing.node.ApplyStep;
import io.althing.node.MemberOptions;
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
/// @param tracing the options for distributed tracing; null if tracing is disabled
/// @param backup the options for automatic backups; null if none are configured
/// @param standby the primary to follow; null if none is configured
/// @param protocols the enabled protocols, ordered by name
/// @param isPlaintextAllowed whether passwords and data may be sent to other systems without TLS
public record ServerConfig(
        String name,
        Storage storage,
        Urls urls,
        InitialCluster initialCluster,
        Recovery recovery,
        MemberOptions.Consensus consensus,
        MemberOptions.Snapshots snapshots,
        MemberOptions.StateCheck stateCheck,
        Logins logins,
        int requestMaxBytes,
        Duration slowApply,
        int featureLevelMax,
        ClientListenerOptions clients,
        LogOptions logs,
        @Nullable TracingOptions tracing,
        ServerTlsOptions tls,
        @Nullable BackupOptions backup,
        @Nullable StandbyOptions standby,
        List<EnabledProtocol> protocols,
        boolean isPlaintextAllowed) {

    /// Where the member keeps its data, and how much of it.
    ///
    /// @param journalDirectory the directory of the journal, either inside the data directory or on
    ///     another disk
    public record Storage(Path directory, Path journalDirectory, StorageQuota quota, CompactionPolicy compaction) {}

    /// Where the member listens, and where clients and peers are told to reach it.
    ///
    /// @param advertiseClient the client URLs in the stored list of members
    /// @param shared the settings for the ports of all protocols
    public record Urls(
            List<String> listenClient,
            List<String> advertiseClient,
            List<String> listenPeer,
            List<String> advertisePeer,
            AddressOptions shared) {}

    /// How a member without data finds its cluster.
    ///
    /// @param members the peer URLs of the initial members by member name, including this member
    /// @param isNamed whether the operator has listed the initial members in `--initial-cluster`
    /// @param discovery the cluster through which the initial members find each other; null if
    ///     discovery is not used
    /// @param isJoining whether the member joins an existing cluster
    /// @param membersFile the file that lists the members in place of `members`; null if there is
    ///     none
    /// @param requestsCreation whether the program asks those members to create a cluster instead
    ///     of serving
    /// @param initialData the files that a new cluster loads
    public record InitialCluster(
            Map<String, List<String>> members,
            boolean isNamed,
            @Nullable ClusterDiscoveryOptions discovery,
            String token,
            boolean isJoining,
            @Nullable Path membersFile,
            boolean requestsCreation,
            List<InitialPath> initialData) {}

    /// What the member may do after damage or the loss of the majority.
    ///
    /// @param isAutoRepair whether a member with damaged files replaces itself with a new member
    /// @param isForceNewCluster whether the member continues alone, as a new cluster, with the data
    ///     on its disk
    /// @param acceptsDataLoss whether the program rebuilds a damaged data directory instead of
    ///     serving
    public record Recovery(
            boolean isAutoRepair, boolean isForceNewCluster, boolean acceptsDataLoss, List<ApplyStep> skippedSteps) {}

    /// The settings of passwords and tokens.
    ///
    /// @param jwt the options for JSON Web Tokens; null if simple tokens are used
    /// @param rootPassword turns authentication on at the start; null if none is given
    public record Logins(
            Duration tokenLife,
            int bcryptCost,
            @Nullable JwtOptions jwt,
            @Nullable RootPassword rootPassword) {}

    /// Returns the rules that say which host names and origins this member accepts in HTTP
    /// requests. Ports beyond loopback are guarded only with `--listen`, because members with the
    /// older settings have always accepted every name there.
    public BrowserRules browserRules() {
        var own = Stream.of(urls.listenClient(), urls.advertiseClient(), urls.advertisePeer(), clients.metricsUrls())
                .flatMap(List::stream);
        var ofProtocols = protocols.stream()
                .flatMap(protocol -> protocol.listenUrls().stream())
                .map(ListenUrl::toString);
        List<String> names = Stream.concat(Stream.concat(own, urls.shared().urls()), ofProtocols)
                .map(url -> BrowserRules.hostName(url.substring(url.indexOf("://") + "://".length())))
                .toList();
        return new BrowserRules(
                clients.hosts(),
                names,
                clients.origins(),
                !urls.shared().listen().isEmpty());
    }

    /// Parses the flags of `serve`, without looking at environment variables.
    ///
    /// @throws UsageException if flags are unknown or have invalid values; the message has one line
    ///     for each error
    public static ServerConfig of(List<String> arguments) throws UsageException {
        return ServerConfigParser.parse(Settings.read(arguments, Map.of()));
    }
}
