package io.althing.server.bootstrap;

import io.althing.journal.disk.LocalDisk;
import io.althing.journal.disk.TrackedDisk;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.environment.Peer;
import io.althing.node.environment.SingleThreadScheduler;
import io.althing.node.healing.MemberListController;
import io.althing.node.maintenance.MemberVolumes;
import io.althing.node.metrics.EventLoopGuard;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.runtime.RunningMember;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.node.transport.PeerQueryClient;
import io.althing.platform.feature.Features;
import io.althing.server.config.ServerConfig;
import io.althing.server.tls.NettyPeerTls;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// Creates and owns the real [Environment] of one member: its threads, disk access and peer
/// network.
public final class MemberRuntime implements AutoCloseable {
    private static final int READERS = 2;

    private final List<SingleThreadScheduler> schedulers = new ArrayList<>();
    private final ExecutorService readers;
    private final NettyPeerNetwork network;
    private final @Nullable NettyPeerTls tls;
    private final MemberVolumes volumes;
    private final TrackedDisk disk;
    private final RocksDbDirectory engines;
    private final Environment environment;
    private volatile @Nullable PeerQueryClient queries;

    private MemberRuntime(
            ServerConfig config,
            MemberOptions options,
            FatalErrorHandler fatalErrorHandler,
            RandomGenerator random,
            NettyPeerNetwork network,
            @Nullable NettyPeerTls tls,
            UnaryOperator<Environment> change) {
        this.network = network;
        this.tls = tls;
        this.volumes = new MemberVolumes(
                new LocalDisk(),
                options.storage().directory(),
                options.storage().journalDirectory());
        this.disk = new TrackedDisk(new LocalDisk(), volumes);
        this.engines = new RocksDbDirectory(options.storage().directory().resolve("store"), volumes);
        this.readers = Executors.newFixedThreadPool(
                READERS,
                Thread.ofPlatform()
                        .name("read-" + config.name() + "-", 0)
                        .daemon(true)
                        .factory());
        NodeMetrics nodeMetrics = new NodeMetrics(config.slowApply().toNanos());
        this.environment = change.apply(new Environment(
                System::nanoTime,
                System::currentTimeMillis,
                random,
                disk,
                engines,
                network,
                network.scheduler(fatalErrorHandler),
                scheduler("journal", config, fatalErrorHandler),
                scheduler("journal-end", config, fatalErrorHandler),
                scheduler("apply", config, fatalErrorHandler),
                measured("lease", scheduler("lease", config, fatalErrorHandler), nodeMetrics),
                measured("background", scheduler("background", config, fatalErrorHandler), nodeMetrics),
                readers,
                fatalErrorHandler,
                nodeMetrics,
                new MemberCondition(),
                Features.stateMachines()));
        environment.core().execute(() -> EventLoopGuard.install(nodeMetrics));
    }

    public static MemberRuntime start(
            ServerConfig config,
            MemberOptions options,
            FatalErrorHandler fatalErrorHandler,
            UnaryOperator<Environment> change)
            throws MemberStartException {
        // Seeded once from the system; all other random numbers of the member come from this generator.
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(new SecureRandom().nextLong());
        List<Peer.Endpoint> endpoints =
                config.urls().listenPeer().stream().map(Peer.Endpoint::of).toList();
        NettyPeerTls tls = null;
        try {
            tls = config.tls().peers() == null
                    ? null
                    : NettyPeerTls.open(config.tls().peers(), config.name());
            NettyPeerNetwork network = new NettyPeerNetwork(
                    new NettyPeerNetwork.Identity(options.clusterId(), options.self()),
                    endpoints,
                    tls,
                    RandomGeneratorFactory.of("L64X128MixRandom").create(random.nextLong()));
            return new MemberRuntime(config, options, fatalErrorHandler, random, network, tls, change);
        } catch (IOException e) {
            if (tls != null) {
                tls.close();
            }
            throw new MemberStartException(String.valueOf(e.getMessage()), e);
        }
    }

    private SingleThreadScheduler scheduler(String role, ServerConfig config, FatalErrorHandler fatalErrorHandler) {
        SingleThreadScheduler scheduler = new SingleThreadScheduler(role + "-" + config.name(), fatalErrorHandler);
        schedulers.add(scheduler);
        return scheduler;
    }

    /// Registers the length of the scheduler's queue as a metric, and returns the scheduler.
    private static SingleThreadScheduler measured(
            String role, SingleThreadScheduler scheduler, NodeMetrics nodeMetrics) {
        nodeMetrics.queue(role, scheduler::waiting);
        return scheduler;
    }

    /// Lets the member keep the membership equal to the list in a file, whenever it leads.
    public void followMembersFile(RunningMember member, Path file) {
        PeerQueryClient client = network.newQueryClient();
        queries = client;
        MemberListController.start(member, new MembersFile(file, client), environment.background());
    }

    public MemberVolumes volumes() {
        return volumes;
    }

    public NettyPeerNetwork network() {
        return network;
    }

    /// Returns the certificates that are used or trusted for peers now; none without peer TLS.
    public List<X509Certificate> certificates() {
        return tls == null ? List.of() : tls.allCertificates();
    }

    public Environment environment() {
        return environment;
    }

    /// Stops all threads, and then closes the member's files and releases its directory without
    /// writing to them. The files are then as after a crash of the process. Blocks as long as a
    /// thread waits for the disk.
    public void abandon() {
        close();
        try {
            for (SingleThreadScheduler scheduler : schedulers) {
                scheduler.awaitTermination();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while stopping", e);
        }
        engines.abandon();
        disk.abandon();
    }

    @Override
    public void close() {
        if (tls != null) {
            tls.close();
        }
        network.close();
        schedulers.forEach(SingleThreadScheduler::close);
        readers.shutdownNow();
        if (queries instanceof PeerQueryClient client) {
            client.close();
        }
    }
}
