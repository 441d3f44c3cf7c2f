package io.althing.server;

import io.althing.backup.Archiver;
import io.althing.backup.storage.BackupStorage;
import io.althing.node.CorruptDataException;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.maintenance.AutoCompaction;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.maintenance.MemberVolumes;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.runtime.RunningMember;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.concurrent.Background;
import io.althing.platform.feature.Features;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.server.bootstrap.AutoRepair;
import io.althing.server.bootstrap.ClusterBootstrap;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.bootstrap.MemberRuntime;
import io.althing.server.bootstrap.PluginSchemas;
import io.althing.server.config.BackupOptions;
import io.althing.server.config.PlaintextListener;
import io.althing.server.config.ServerConfig;
import io.althing.server.listener.ClientListener;
import io.althing.server.listener.RunningProtocols;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One member and the protocols that it serves, in this process. Ports may be 0: [#clientAddresses]
/// returns those that were taken.
public final class AlthingServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AlthingServer.class.getName());

    private final MemberRuntime runtime;
    private final RunningMember member;
    private final RunningProtocols protocols;
    private final ClientListener clients;
    private final @Nullable Archiver archiver;

    private AlthingServer(
            MemberRuntime runtime,
            RunningMember member,
            RunningProtocols protocols,
            ClientListener clients,
            @Nullable Archiver archiver) {
        this.runtime = runtime;
        this.member = member;
        this.protocols = protocols;
        this.clients = clients;
        this.archiver = archiver;
    }

    /// Starts a member and serves its clients.
    ///
    /// @param fatalErrorHandler called when the member must stop at once
    /// @throws MemberStartException if the data directory, an address or the configuration does not
    ///     allow it; the message has a line for each reason, with what to do
    public static AlthingServer start(ServerConfig config, FatalErrorHandler fatalErrorHandler)
            throws MemberStartException {
        return start(config, fatalErrorHandler, real -> real);
    }

    /// Starts a member in an environment that tests have changed: networks that lose messages,
    /// threads that pause.
    ///
    /// @param change receives the real environment and returns the one to use
    /// @throws MemberStartException as [#start(ServerConfig, FatalErrorHandler)] does
    public static AlthingServer start(
            ServerConfig config, FatalErrorHandler fatalErrorHandler, UnaryOperator<Environment> change)
            throws MemberStartException {
        Prerequisites ready = Prerequisites.of(config);
        PlaintextListener.warn(config);
        try {
            if (config.isForceNewCluster()) {
                ForcedNewCluster.create(config);
            }
            try {
                return serve(config, ready, ClusterBootstrap.of(config), fatalErrorHandler, change);
            } catch (CorruptDataException e) {
                return serve(config, ready, AutoRepair.run(config, e), fatalErrorHandler, change);
            }
        } catch (MemberStartException e) {
            ready.close();
            throw e;
        }
    }

    private static AlthingServer serve(
            ServerConfig config,
            Prerequisites ready,
            ClusterBootstrap clusterBootstrap,
            FatalErrorHandler fatalErrorHandler,
            UnaryOperator<Environment> change)
            throws MemberStartException {
        MemberOptions options = clusterBootstrap.options(config);
        PluginSchemas schemas = PluginSchemas.check(Features.stateMachines(), options.directory());
        MemberRuntime runtime = MemberRuntime.start(config, options, fatalErrorHandler, change);
        RunningMember member;
        try {
            member = MemberStartup.start(options, runtime.environment());
        } catch (MemberStartException e) {
            runtime.close();
            throw e;
        }
        RunningProtocols protocols;
        try {
            schemas.store();
            protocols = RunningProtocols.start(member, protocolOptions(config), config.protocols());
        } catch (MemberStartException e) {
            member.close();
            runtime.close();
            throw e;
        }
        Archiver archiver = archiver(config, ready.backupStorage(), member);
        try {
            MemberVolumes volumes = MemberVolumes.of(config.dataDirectory(), config.journalDirectory());
            ClientListener clients = ClientListener.open(
                    config, ready.tls(), member, runtime.network(), runtime.certificates(), protocols, volumes);
            AutoCompaction.start(
                    member,
                    runtime.environment().background(),
                    runtime.environment().monotonicClock(),
                    config.compaction());
            DiskSpaceMonitor.start(member, runtime.environment().background(), volumes);
            serveWhenReady(member, protocols, clients);
            return new AlthingServer(runtime, member, protocols, clients, archiver);
        } catch (IOException e) {
            if (archiver != null) {
                archiver.close();
            }
            protocols.close();
            member.close();
            runtime.close();
            throw new MemberStartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static ProtocolOptions protocolOptions(ServerConfig config) {
        return new ProtocolOptions(
                config.tokenLife(),
                config.jwt(),
                config.bcryptCost(),
                config.requestMaxBytes(),
                config.clients().rangeBytesMax(),
                config.clients().rangesBytesMax(),
                config.clients().slowAfter(),
                Math.max(0, config.storageQuota().bytesMax()),
                config.dataDirectory().resolve("temporary"),
                config.isPlaintextAllowed());
    }

    /// Waits until the member has applied what was committed when it started: before that, users
    /// and permissions may be out of date. The text of the log is etcd's: supervisors and test
    /// frameworks look for it.
    private static void serveWhenReady(Member member, RunningProtocols protocols, ClientListener clients) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Answered<?> _ -> {
                    Background.logFailure(protocols.modulesReady().thenRun(clients::serveProtocols));
                    LOG.log(System.Logger.Level.INFO, "event=ready note=\"ready to serve client requests\"");
                }
                case Outcome.Unavailable<?>(var reason, var _) -> {
                    if (reason == Outcome.Reason.TIMED_OUT) {
                        serveWhenReady(member, protocols, clients);
                    }
                }
            }
        });
    }

    /// Does not check whether the storage can be reached: a member serves without its backup.
    private static @Nullable Archiver archiver(
            ServerConfig config, @Nullable BackupStorage backupStorage, RunningMember member) {
        BackupOptions backup = config.backup();
        return backup == null || backupStorage == null
                ? null
                : Archiver.start(
                        member.committedLog(),
                        backupStorage,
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

    /// The addresses that serve only metrics and health.
    public List<InetSocketAddress> metricsAddresses() {
        return clients.metricsAddresses();
    }

    /// Returns what the features and protocols of this member share, for tests that inject faults.
    public ProtocolContext context() {
        return protocols.context();
    }

    /// Returns all kinds of requests that this member serves, and who may send them.
    public List<DeclaredRoute> routes() {
        return clients.routes();
    }

    /// The addresses of a protocol's own ports; empty if it has none or is off.
    public List<InetSocketAddress> protocolAddresses(String protocol) {
        return clients.protocolAddresses(protocol);
    }

    /// Transfers leadership, stops serving, makes what is applied durable, and unlocks the data
    /// directory.
    @Override
    public void close() {
        transferLeadership();
        stop();
    }

    /// Stops as [#close()] does, but does not transfer leadership: for when all members stop, and
    /// no successor would be found.
    public void stop() {
        protocols.drain();
        clients.close();
        if (archiver != null) {
            archiver.close();
        }
        protocols.close();
        member.close();
        clients.stopEventLoops();
        runtime.close();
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
