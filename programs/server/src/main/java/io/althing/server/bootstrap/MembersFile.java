package io.althing.server.bootstrap;

import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Peer;
import io.althing.node.healing.Applicant;
import io.althing.node.healing.MemberList;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.recovery.Quarantine;
import io.althing.node.recovery.StoredIdentity;
import io.althing.node.transport.ClusterInfo;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.node.transport.PeerQueryClient;
import io.althing.node.transport.PeerTls;
import io.althing.raft.membership.MemberId;
import io.althing.server.config.ServerConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements `--members-file` with the real file and network; see [Applicant] and
/// [io.althing.node.healing.MemberListController] for the rules.
public final class MembersFile implements MemberList {
    private static final System.Logger LOG = System.getLogger(MembersFile.class.getName());
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MEMBERS_MAX = 16;
    private static final int BYTES_MAX = 1 << 16;

    private final Path file;
    private final PeerQueryClient client;
    private final LogThrottle failures = new LogThrottle();

    MembersFile(Path file, PeerQueryClient client) {
        this.file = file;
        this.client = client;
    }

    @Override
    public List<String> read() throws IOException {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IllegalArgumentException("it is too large");
            }
            List<String> urls = Files.readAllLines(file).stream()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .distinct()
                    .toList();
            if (urls.isEmpty() || urls.size() > MEMBERS_MAX) {
                throw new IllegalArgumentException("it has " + urls.size());
            }
            if (!urls.stream().allMatch(url -> url.matches("(http|unix)s?://[^ ,]+"))) {
                throw new IllegalArgumentException("a line is no URL");
            }
            urls.forEach(Peer.Endpoint::of);
            return urls;
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "--members-file " + file + " must have 1 to " + MEMBERS_MAX
                            + " lines such as https://10.0.0.1:2380: " + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw new IOException("cannot read --members-file " + file + "; check its path and permissions", e);
        }
    }

    /// A broken file must not stop a process that can do without it. An editor may be writing it.
    private List<String> readOr(List<String> fallback) {
        try {
            return read();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=members_file_ignored reason=\"{0}\"", e.getMessage());
            return fallback;
        }
    }

    @Override
    public void query(List<String> urls, Consumer<Map<String, ClusterInfo>> reply) {
        Thread.ofVirtual().name("members-file").start(() -> reply.accept(query(urls)));
    }

    private Map<String, ClusterInfo> query(List<String> urls) {
        Map<String, ClusterInfo> responses = new ConcurrentSkipListMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String url : urls) {
                threads.execute(() -> {
                    try {
                        responses.put(url, client.ask(Peer.Endpoint.of(url), QUERY_TIMEOUT));
                    } catch (IOException e) {
                        logFailure(url, e);
                    }
                });
            }
        }
        return responses;
    }

    private void logFailure(String url, IOException failure) {
        if (failures.admit(url, System.nanoTime()) >= 0) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=member_silent url={0} reason=\"{1}\"",
                    url,
                    failure instanceof UnknownHostException ? "unknown host" : failure.getMessage());
        }
    }

    private Map<String, ClusterInfo> queryOthers(List<String> listed, ServerConfig config) {
        return query(listed.stream()
                .filter(url -> !config.urls().advertisePeer().contains(url))
                .toList());
    }

    /// Returns the identity with which the member starts. If it has no data or was removed, blocks
    /// until the cluster admits it. Only then is the data of a removed member moved aside.
    static ClusterBootstrap join(ServerConfig config, @Nullable StoredIdentity stored) throws MemberStartException {
        try (InitialPeers peers = InitialPeers.of(config)) {
            MembersFile list = peers.membersFile();
            if (stored == null) {
                return list.awaitAdmission(config, null, peers.tls());
            }
            if (!Applicant.isRemoved(stored.identity(), list.queryOthers(list.readOr(List.of()), config))) {
                return ClusterBootstrap.of(stored);
            }
            ClusterBootstrap admitted = list.awaitAdmission(config, stored.identity(), peers.tls());
            Path kept = Quarantine.resetForNewMember(new LocalDisk(), admitted.options(config), new SecureRandom());
            LOG.log(System.Logger.Level.WARNING, "event=quarantined reason=\"the member was removed\" kept={0}", kept);
            return admitted;
        } catch (IOException e) {
            throw new MemberStartException("cannot join the cluster: " + e.getMessage());
        }
    }

    private ClusterBootstrap awaitAdmission(
            ServerConfig config, @Nullable JournalIdentity former, @Nullable PeerTls tls) throws IOException {
        List<String> listed = read();
        var random = new SecureRandom();
        var applicant = new Applicant(
                new LocalDisk(), config.storage().directory(), config.urls().advertisePeer(), former, random);
        var identity = new NettyPeerNetwork.Identity(
                0, new MemberId(applicant.describe().responder()));
        List<Peer.Endpoint> listen =
                config.urls().listenPeer().stream().map(Peer.Endpoint::of).toList();
        try (var network = new NettyPeerNetwork(identity, listen, tls, random)) {
            network.startAsApplicant(applicant::describe, applicant::requestCreation);
            while (true) {
                if (applicant.advance(listed, queryOthers(listed, config)) instanceof Applicant.Admission admitted) {
                    return new ClusterBootstrap(admitted.clusterId(), admitted.self(), admitted.bootstrap());
                }
                pause();
                listed = readOr(listed);
            }
        }
    }

    /// Implements `--create-cluster`. Returns when a listed member has a cluster, whether new or
    /// old. Only one member is asked, so that concurrent requests cannot create two clusters.
    public static void createCluster(ServerConfig config) throws MemberStartException {
        try (InitialPeers peers = InitialPeers.of(config)) {
            MembersFile list = peers.membersFile();
            while (!list.requestCreation()) {
                pause();
            }
            LOG.log(System.Logger.Level.INFO, "event=cluster_exists");
        } catch (IOException e) {
            throw new MemberStartException("cannot create the cluster: " + e.getMessage());
        }
    }

    /// Requests a new cluster if all members are waiting, and returns whether a cluster exists.
    private boolean requestCreation() throws IOException {
        List<String> listed = read();
        Map<String, ClusterInfo> responses = query(listed);
        boolean exists = !responses.values().stream().allMatch(ClusterInfo::isApplicant);
        if (!exists && responses.size() == listed.size()) {
            String first = Collections.min(listed);
            try {
                client.requestCreation(Peer.Endpoint.of(first), QUERY_TIMEOUT);
            } catch (IOException e) {
                logFailure(first, e);
            }
        }
        return exists;
    }

    private static void pause() throws InterruptedIOException {
        LockSupport.parkNanos(RETRY_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
