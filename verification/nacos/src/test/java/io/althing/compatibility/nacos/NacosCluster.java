package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.protocol.common.authentication.PasswordHasher;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.EnabledFeatures;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A cluster whose members serve Nacos' clients. These compute the port for gRPC from that for
/// HTTP, so the system cannot choose the ports.
final class NacosCluster implements AutoCloseable {
    static final int GRPC_PORT_OFFSET = 1;

    private final Path data = Files.createTempDirectory("althing-nacos");
    private final List<Integer> ports = new ArrayList<>();
    private final List<AlthingServer> members = new ArrayList<>();

    NacosCluster(int size) throws IOException {
        List<Integer> peerPorts = FreePorts.take(size);
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ports.add(portWithNext());
            founders.add("m" + i + "=http://127.0.0.1:" + peerPorts.get(i));
        }
        for (int i = 0; i < size; i++) {
            members.add(start(
                    "--name=m" + i,
                    "--data-dir=" + data.resolve("m" + i),
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--listen-peer-urls=http://127.0.0.1:" + peerPorts.get(i),
                    "--initial-cluster=" + String.join(",", founders),
                    "--protocols=nacos",
                    "--nacos-listen-urls=tcp://127.0.0.1:" + ports.get(i),
                    "--nacos-grpc-listen-urls=tcp://127.0.0.1:" + (ports.get(i) + GRPC_PORT_OFFSET)));
        }
        Polling.await(
                "the members accept requests to all state machines",
                Duration.ofSeconds(60),
                () -> members.stream()
                        .allMatch(each ->
                                each.member().isCaughtUp() && EnabledFeatures.areComplete(each.member(), List.of())));
    }

    static int portWithNext() throws IOException {
        while (true) {
            List<Integer> two = FreePorts.take(2);
            if (two.get(1) - two.get(0) == GRPC_PORT_OFFSET) {
                return two.get(0);
            }
        }
    }

    private static AlthingServer start(String... flags) throws IOException {
        try {
            return AlthingServer.start(ServerConfig.of(List.of(flags)), (reason, cause) -> {
                throw new AssertionError("the member halted: " + reason, cause);
            });
        } catch (MemberStartException | UsageException e) {
            throw new IOException("the member cannot start: " + e.getMessage(), e);
        }
    }

    /// As the setting `serverAddr` of the clients takes it.
    String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /// Creates a user who may read and change keys with this prefix, and turns authentication on.
    /// Does nothing if it is on.
    void turnAuthenticationOn(String user, String password, String prefix) throws Exception {
        Member member = members.getFirst().member();
        if (member.store().auth().isEnabled()) {
            return;
        }
        var hash = new CompletableFuture<String>();
        try (var hasher = new PasswordHasher(4, Thread.ofPlatform().factory())) {
            hasher.hash(password, hash::complete);
            hash.get(60, TimeUnit.SECONDS);
        }
        var permission = new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.utf8(prefix)));
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", hash.get()),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser(user, hash.get()),
                new AuthChange.AddRole("role"),
                new AuthChange.GrantPermission("role", permission),
                new AuthChange.GrantRole(user, "role"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            member.write(change, applied::complete);
            assertThat(applied.get(60, TimeUnit.SECONDS)).asString().doesNotContain("Failed");
        }
    }

    /// Stops the leader. There must be a majority without it.
    void stopLeader() {
        int[] leader = {-1};
        Polling.await("a member leads", Duration.ofSeconds(60), () -> {
            for (int i = 0; i < members.size(); i++) {
                var status = members.get(i).member().status();
                if (status.leaderId() == status.memberId()) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        members.remove(leader[0]).close();
    }

    @Override
    public void close() throws IOException {
        members.forEach(AlthingServer::stop);
        FileTrees.delete(data);
    }
}
