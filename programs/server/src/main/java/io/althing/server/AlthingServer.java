package io.althing.server;

import io.althing.backup.Archiver;
import io.althing.backup.Backup;
import io.althing.backup.storage.BackupStorage;
import io.althing.node.CorruptDataException;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.encryption.FileCipher;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.maintenance.AutoCompaction;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.maintenance.HistoryRetention;
import io.althing.node.maintenance.MemberVolumes;
import io.althing.node.maintenance.SavedSamples;
import io.althing.node.maintenance.SpaceForecast;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.runtime.RunningMember;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.concurrent.Background;
import io.althing.platform.feature.Features;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.server.address.PlaintextListener;
import io.althing.server.bootstrap.AuthenticationStart;
import io.althing.server.bootstrap.AutoRepair;
import io.althing.server.bootstrap.ClusterBootstrap;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.bootstrap.MemberRuntime;
import io.althing.server.bootstrap.PluginSchemas;
import io.althing.server.bootstrap.RootPasswordReset;
import io.althing.server.bootstrap.SiteLinks;
import io.althing.server.config.BackupOptions;
import io.althing.server.config.RootPassword;
import io.althing.server.config.ServerConfig;
import io.althing.server.initial.InitialStart;
import io.althing.server.listener.ClientListener;
import io.althing.server.listener.RunningProtocols;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A running server: one member and the protocols that it serves, in this process.
///
/// A configured port may be 0, so that the operating system chooses a free one. [#clientAddresses]
/// returns the actual addresses.
public final class AlthingServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AlthingServer.class.getName());

    private final MemberRuntime runtime;
    private final RunningMember member;
    private final RunningProtocols protocols;
    private final ClientListener clients;
    private final @Nullable Archiver archiver;
    private final Supplier<CompletableFuture<Void>> forecastStep;
    private final SiteLinks siteLinks;

    private AlthingServer(
            MemberRuntime runtime,
            RunningMember member,
            RunningProtocols protocols,
            ClientListener clients,
            @Nullable Archiver archiver,
            Supplier<CompletableFuture<Void>> forecastStep,
            SiteLinks siteLinks) {
        this.siteLinks = siteLinks;
        this.runtime = runtime;
        this.member = member;
        this.protocols = protocols;
        this.clients = clients;
        this.archiver = archiver;
        this.forecastStep = forecastStep;
    }

    /// Updates the forecast of free space as if a minute had passed. Tests use this method.
    public CompletableFuture<Void> advanceForecast() {
        return forecastStep.get();
    }

    /// Starts a member and opens its client ports. Does not wait until the cluster has a leader.
    ///
    /// @param fatalErrorHandler is called when the member must stop immediately
    /// @throws MemberStartException if the data directory, an address or the configuration cannot
    ///     be used. The message has one line for each problem and says what to do.
    public static AlthingServer start(ServerConfig config, FatalErrorHandler fatalErrorHandler)
            throws MemberStartException {
        return start(config, fatalErrorHandler, real -> real);
    }

    /// Starts a member in a modified environment. Tests use this method to inject faults, such as a
    /// network that loses messages or threads that pause.
    ///
    /// @param change receives the real environment and returns the environment that the member uses
    /// @throws MemberStartException for the same reasons as
    ///     [#start(ServerConfig, FatalErrorHandler)]
    public static AlthingServer start(
            ServerConfig config, FatalErrorHandler fatalErrorHandler, UnaryOperator<Environment> change)
            throws MemberStartException {
        return start(config, config.recovery().isForceNewCluster(), fatalErrorHandler, change);
    }

    /// Starts a member. If the start fails, its files are closed, so that it can be tried again.
    static AlthingServer start(
            ServerConfig config,
            boolean forcesNewCluster,
            FatalErrorHandler fatalErrorHandler,
            UnaryOperator<Environment> change)
            throws MemberStartException {
        Prerequisites ready = Prerequisites.of(config);
        PlaintextListener.warn(config);
        try {
            if (forcesNewCluster) {
                ForcedNewCluster.create(config);
            }
            try {
                return serve(
                        config,
                        ready,
                        InitialStart.prepare(config),
                        ClusterBootstrap.of(config),
                        fatalErrorHandler,
                        change);
            } catch (CorruptDataException e) {
                return serve(
                        config,
                        ready,
                        InitialStart.withoutFiles(config),
                        AutoRepair.run(config, e),
                        fatalErrorHandler,
                        change);
            }
        } catch (MemberStartException | RuntimeException | Error e) {
            ready.close();
            throw e;
        }
    }

    private static AlthingServer serve(
            ServerConfig config,
            Prerequisites ready,
            InitialStart initialStart,
            ClusterBootstrap clusterBootstrap,
            FatalErrorHandler fatalErrorHandler,
            UnaryOperator<Environment> change)
            throws MemberStartException {
        MemberOptions options = clusterBootstrap.options(config);
        PluginSchemas schemas =
                PluginSchemas.check(Features.stateMachines(), options.storage().directory());
        boolean createsCluster = createsCluster(config, clusterBootstrap);
        initialStart.record(clusterBootstrap.bootstrapInfo().isInitialMember());
        MemberRuntime runtime = MemberRuntime.start(config, options, fatalErrorHandler, change);
        Deque<Runnable> undo = new ArrayDeque<>(List.of(runtime::abandon));
        try {
            RunningMember member = MemberStartup.start(options, runtime.environment());
            undo.push(member::disconnect);
            schemas.store();
            ForcedNewCluster.recordStart(config, clusterBootstrap);
            var cipher = new CompletableFuture<FileCipher>();
            SiteLinks siteLinks = SiteLinks.open(config, member, cipher);
            undo.push(siteLinks::close);
            RunningProtocols protocols = RunningProtocols.start(member, protocolOptions(config), config.protocols());
            undo.push(protocols::close);
            protocols.context().activity().setSinceCreation(createsCluster);
            cipher.complete(protocols.context().find(FileCipher.class).orElse(FileCipher.NONE));
            if (config.backup() instanceof BackupOptions backup
                    && ready.backupStorage() instanceof BackupStorage storage) {
                siteLinks.watchBackup(
                        new Backup(storage, options.clusterId(), cipher.join()),
                        backup.policy().interval());
            }
            Archiver archiver = archiver(config, ready.backupStorage(), member, protocols.context());
            if (archiver != null) {
                undo.push(archiver::close);
            }
            if (config.logins().rootPassword() instanceof RootPassword password) {
                AuthenticationStart.begin(
                        member, protocols.context(), runtime.environment().background(), password);
            }
            initialStart.begin(member, protocols.context().clientGate(), runtime.environment());
            MemberVolumes volumes = runtime.volumes();
            ClientListener clients = ClientListener.open(
                    config, ready.tls(), member, runtime.network(), runtime::certificates, protocols, volumes);
            var background = runtime.environment().background();
            var forecastStep = SpaceForecast.start(
                    member, background, volumes, config.storage().compaction());
            startMaintenance(config, member, runtime);
            serveWhenReady(member, protocols, clients);
            undo.clear();
            return new AlthingServer(runtime, member, protocols, clients, archiver, forecastStep, siteLinks);
        } catch (IOException e) {
            // Leave out the cause, so that a port in use is not taken for a failure of the disk.
            throw new MemberStartException(FileErrors.explain(e));
        } finally {
            undo.forEach(Runnable::run);
        }
    }

    /// Returns whether this is the first start of a founding member. Call it before the member
    /// stores its identity.
    private static boolean createsCluster(ServerConfig config, ClusterBootstrap bootstrap) throws MemberStartException {
        return bootstrap.bootstrapInfo().isInitialMember()
                && MemberStartup.storedIdentity(config.storage().directory()).isEmpty();
    }

    private static void startMaintenance(ServerConfig config, RunningMember member, MemberRuntime runtime) {
        var background = runtime.environment().background();
        var clock = runtime.environment().monotonicClock();
        Path directory = config.storage().directory();
        AutoCompaction.start(member, background, clock, config.storage().compaction());
        HistoryRetention.start(member, background, clock, () -> member.time().millis(), SavedSamples.in(directory));
        DiskSpaceMonitor.start(member, background, runtime.volumes());
        RootPasswordReset.start(member, background, directory);
        if (config.initialCluster().membersFile() instanceof Path file) {
            runtime.followMembersFile(member, file);
        }
    }

    private static ProtocolOptions protocolOptions(ServerConfig config) {
        return new ProtocolOptions(
                config.logins().tokenLife(),
                config.logins().jwt(),
                config.logins().bcryptCost(),
                config.requestMaxBytes(),
                config.clients().rangeBytesMax(),
                config.clients().rangesBytesMax(),
                config.clients().slowAfter(),
                Math.max(0, config.storage().quota().bytesMax()),
                config.storage().directory().resolve("temporary"),
                config.isPlaintextAllowed());
    }

    /// Starts serving the protocols as soon as the member has applied all entries that were
    /// committed when it started. Until then, its users and permissions may be out of date. Does
    /// not block.
    ///
    /// The log message has the same text as etcd's, because supervisors and test frameworks search
    /// for it.
    private static void serveWhenReady(Member member, RunningProtocols protocols, ClientListener clients) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Answered<?> _ -> {
                    ProtocolContext context = protocols.context();
                    Background.logFailure(context.clientGate().opened().thenRun(() -> {
                        Background.logFailure(context.modulesReady().thenRun(clients::serveProtocols));
                        LOG.log(System.Logger.Level.INFO, "event=ready note=\"ready to serve client requests\"");
                    }));
                }
                case Outcome.Unavailable<?>(var reason, var _, var _) -> {
                    if (reason == Outcome.Reason.TIMED_OUT) {
                        serveWhenReady(member, protocols, clients);
                    }
                }
            }
        });
    }

    /// Starts the continuous backup, or returns null if no backup is configured. Does not check
    /// whether the storage is reachable, because a member must serve clients even if its backup
    /// fails.
    private static @Nullable Archiver archiver(
            ServerConfig config, @Nullable BackupStorage backupStorage, RunningMember member, ProtocolContext context) {
        BackupOptions backup = config.backup();
        return backup == null || backupStorage == null
                ? null
                : Archiver.start(
                        member.committedLog(),
                        backupStorage,
                        context.find(FileCipher.class).orElse(FileCipher.NONE),
                        backup.policy(),
                        member.metrics().backup,
                        member.majorityClock(),
                        config.name());
    }

    public Member member() {
        return member;
    }

    public List<InetSocketAddress> clientAddresses() {
        return clients.addresses();
    }

    /// Returns the addresses that serve only metrics and health checks.
    public List<InetSocketAddress> metricsAddresses() {
        return clients.metricsAddresses();
    }

    /// Returns what the features and protocols of this member share, for tests that inject faults.
    public ProtocolContext context() {
        return protocols.context();
    }

    /// Returns all routes that this member serves. A route describes a kind of request and who may
    /// send it.
    public List<DeclaredRoute> routes() {
        return clients.routes();
    }

    /// Returns the addresses of a protocol's own ports. The list is empty if the protocol has no
    /// ports of its own or is disabled.
    public List<InetSocketAddress> protocolAddresses(String protocol) {
        return clients.protocolAddresses(protocol);
    }

    /// Stops the server gracefully. Transfers leadership if this member is the leader, stops
    /// serving clients, flushes the applied state to disk, and unlocks the data directory.
    @Override
    public void close() {
        member.condition().warmth().stop();
        transferLeadership();
        stop();
    }

    /// Stops the server like [#close()], but does not transfer leadership. Use this method when all
    /// members stop together, so that no other member could become the leader.
    public void stop() {
        member.condition().warmth().stop();
        protocols.drain();
        clients.close();
        siteLinks.close();
        if (archiver != null) {
            archiver.close();
        }
        protocols.close();
        member.close();
        clients.stopEventLoops();
        runtime.close();
    }

    /// Closes all connections and ports of a member whose disk cannot be used, so that its clients
    /// and the other members go on without it. Call [#abandon] afterwards.
    void disconnect() {
        member.disconnect();
        protocols.drain();
        clients.close();
    }

    /// Stops the threads of a disconnected member, and closes its files without writing to them.
    /// Blocks while the disk does not respond.
    void abandon() {
        siteLinks.close();
        if (archiver != null) {
            archiver.close();
        }
        protocols.close();
        runtime.abandon();
        clients.stopEventLoops();
    }

    private void transferLeadership() {
        CountDownLatch done = new CountDownLatch(1);
        member.transferLeadershipBeforeStop(done::countDown);
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
