package io.althing.bench.harness;

import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProcesses;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The servers that a load uses.
///
/// @param system the kind of system, such as [#ALTHING] or `kafka`
/// @param processes is empty if the benchmark has not started the servers
/// @param addresses returns `host:port` of each server for the name of a protocol
/// @param tls the settings for etcd's API, or null for plain text
/// @param parts if several systems run side by side, the system for the name of each load
public record BenchCluster(
        String system,
        ServerProcesses processes,
        Function<String, List<String>> addresses,
        @Nullable SslContext tls,
        Map<String, BenchCluster> parts) {
    public static final String ALTHING = "althing";

    // Althing serves both of these protocols on its main port.
    public static final String ETCD = "etcd";
    public static final String SDK = "sdk";

    /// Describes the servers of a single system.
    public BenchCluster(
            String system,
            ServerProcesses processes,
            Function<String, List<String>> addresses,
            @Nullable SslContext tls) {
        this(system, processes, addresses, tls, Map.of());
    }

    public boolean isAlthing() {
        return system.equals(ALTHING);
    }

    /// Returns the main addresses of the servers.
    public List<String> endpoints() {
        return addresses.apply(ETCD);
    }

    /// Returns the address for a client. Clients are spread evenly over the servers.
    public String address(String protocol, int client) {
        List<String> all = addresses.apply(protocol);
        return all.get(client % all.size());
    }

    public int port(String protocol, int client) {
        return URI.create("tcp://" + address(protocol, client)).getPort();
    }

    /// Connects to a member of Althing or etcd. The caller must close the client.
    public MemberClient member(int member) {
        return new MemberClient(port(ETCD, member));
    }

    /// Waits until a member of Althing or etcd leads, and returns its number.
    public int leader() {
        var member = new AtomicInteger(-1);
        Polling.await("a member leads", () -> {
            try (MemberClient client = member(member.incrementAndGet())) {
                return client.raftView().filter(MemberClient.RaftView::isLeader).isPresent();
            }
        });
        return member.get() % processes.size();
    }

    /// Returns the usage of all threads of the servers since their start.
    ThreadWakeUps threadWakeUps() throws IOException {
        return ThreadWakeUps.of(IntStream.range(0, processes.size())
                .mapToObj(
                        i -> Path.of("/proc", Long.toString(processes.process(i).pid())))
                .toList());
    }

    /// Returns the sum of the resources that the servers have used since their start.
    public ProcessUsage usage() throws IOException {
        ProcessUsage sum = ProcessUsage.NONE;
        for (int i = 0; i < processes.size(); i++) {
            if (!processes.process(i).isAlive()) {
                throw new IOException("server " + i + " of " + system + " has stopped");
            }
            sum = sum.plus(ProcessUsage.of(processes.process(i).pid()));
        }
        return sum;
    }
}
