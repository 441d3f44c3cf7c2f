package io.althing.server.bootstrap;

import io.althing.node.environment.Peer;
import io.althing.node.transport.ClusterInfo;
import io.althing.node.transport.MemberInfoRequest;
import io.althing.node.transport.PeerQueryClient;
import io.althing.node.transport.ReplacementRequest;
import io.althing.server.config.ServerConfig;
import io.althing.server.tls.NettyPeerTls;
import io.althing.server.tls.TlsOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A client for the other members that `--initial-cluster` lists, used before this member has
/// joined the cluster. A request returns the first successful response.
final class InitialPeers implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ServerConfig config;
    private final @Nullable NettyPeerTls tls;
    private final PeerQueryClient call;

    private InitialPeers(ServerConfig config, @Nullable NettyPeerTls tls) {
        this.config = config;
        this.tls = tls;
        this.call = new PeerQueryClient(tls);
    }

    /// Creates a client for the members in the configuration.
    ///
    /// @throws IOException if the files for TLS between members cannot be used
    static InitialPeers of(ServerConfig config) throws IOException {
        TlsOptions options = config.tls().peers();
        return new InitialPeers(config, options == null ? null : NettyPeerTls.open(options, config.name()));
    }

    @Nullable
    NettyPeerTls tls() {
        return tls;
    }

    /// Returns the list of `--members-file`, which must be set. It can be used until [#close].
    MembersFile membersFile() {
        return new MembersFile(Objects.requireNonNull(config.initialCluster().membersFile()), call);
    }

    private interface PeerRequest {
        ClusterInfo send(Peer.Endpoint where) throws IOException;
    }

    interface Attempt<T> {
        T run() throws IOException;
    }

    /// Repeats an attempt for up to 15 seconds, because the other members may be unreachable or may
    /// not know this member yet.
    ///
    /// @throws IOException the failure of the last attempt
    static <T> T retry(Attempt<T> attempt) throws IOException {
        long endNanos = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (System.nanoTime() - endNanos >= 0) {
                    throw e;
                }
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /// Requests the cluster id and the member list. Asks all other members in parallel, because a
    /// member whose JVM has just started may need seconds for the TLS handshake.
    ///
    /// @throws IOException if no member responds in time; the message describes the failure of one
    ///     member
    ClusterInfo fetchClusterInfo(Duration timeout) throws IOException {
        List<Callable<ClusterInfo>> requests = new ArrayList<>();
        config.initialCluster().members().forEach((name, urls) -> {
            if (!name.equals(config.name())) {
                urls.forEach(url -> requests.add(() -> ask(name, url, where -> call.ask(where, timeout))));
            }
        });
        if (requests.isEmpty()) {
            throw noOtherMember();
        }
        // The executor is not closed, because close() would wait for a DNS lookup that hangs.
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            return threads.invokeAny(requests);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException reason ? reason : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
        }
    }

    /// Asks the other members, one after another, to replace this member with a new one.
    ///
    /// @param each the timeout for each member
    /// @throws IOException if no member agrees; the message describes the failure of the last
    ///     member
    ClusterInfo requestReplacement(ReplacementRequest request, Duration each) throws IOException {
        return firstResponse(where -> call.ask(where, request, each));
    }

    /// Returns whether a member responds at one of its peer URLs.
    boolean responds(List<String> urls, Duration timeout) {
        return ask(urls, timeout) != null;
    }

    /// Returns the first response at one of a member's peer URLs, or null if there is none.
    @Nullable
    ClusterInfo ask(List<String> urls, Duration timeout) {
        for (String url : urls) {
            try {
                return call.ask(Peer.Endpoint.of(url), timeout);
            } catch (IOException _) {
                // Try the next URL.
            }
        }
        return null;
    }

    /// Returns the metrics page of the member with these peer URLs, or an empty string if it does
    /// not respond.
    String metrics(List<String> urls, long clusterId, Duration timeout) {
        var request = new MemberInfoRequest(clusterId, MemberInfoRequest.Topic.METRICS);
        for (String url : urls) {
            try {
                return call.ask(Peer.Endpoint.of(url), request, timeout);
            } catch (IOException _) {
                // Try the next URL.
            }
        }
        return "";
    }

    private ClusterInfo firstResponse(PeerRequest peerRequest) throws IOException {
        IOException last = noOtherMember();
        Map<String, List<String>> members = config.initialCluster().membersFile() == null
                ? config.initialCluster().members()
                : Map.of(
                        "of --members-file",
                        membersFile().read().stream()
                                .filter(url -> !config.urls().advertisePeer().contains(url))
                                .toList());
        for (Map.Entry<String, List<String>> each : members.entrySet()) {
            if (each.getKey().equals(config.name())) {
                continue;
            }
            for (String url : each.getValue()) {
                try {
                    return ask(each.getKey(), url, peerRequest);
                } catch (IOException e) {
                    last = e;
                }
            }
        }
        throw last;
    }

    private static ClusterInfo ask(String name, String url, PeerRequest peerRequest) throws IOException {
        try {
            return peerRequest.send(Peer.Endpoint.of(url));
        } catch (IOException e) {
            throw new IOException("member " + name + " at " + url + ": " + e.getMessage(), e);
        }
    }

    private static IOException noOtherMember() {
        return new IOException("--initial-cluster names no other member");
    }

    @Override
    public void close() {
        call.close();
        if (tls != null) {
            tls.close();
        }
    }
}
