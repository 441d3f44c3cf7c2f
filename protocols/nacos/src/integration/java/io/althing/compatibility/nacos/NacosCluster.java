package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.node.Member;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.FreePorts;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A cluster whose members serve Nacos' clients. These compute the port for gRPC from that for
/// HTTP, so the system cannot choose the ports.
final class NacosCluster implements AutoCloseable {
    static final int GRPC_PORT_OFFSET = 1;

    private final List<Integer> ports = new ArrayList<>();
    private final TestCluster members;

    NacosCluster(int size) throws IOException {
        this(size, 0);
    }

    /// One member serves Nacos' clients, and another one leads that has the protocol off.
    static NacosCluster withLeaderWithoutProtocol() throws IOException {
        var cluster = new NacosCluster(1, 1);
        LeaderChoice.move(cluster.members, 1);
        return cluster;
    }

    /// @param others further members, which have the protocol off
    private NacosCluster(int size, int others) throws IOException {
        for (int i = 0; i < size; i++) {
            ports.add(portWithNext());
        }
        members = TestCluster.start(
                size + others,
                i -> i >= size
                        ? List.of()
                        : List.of(
                                "--protocols=nacos",
                                "--nacos-listen-urls=tcp://127.0.0.1:" + ports.get(i),
                                "--nacos-grpc-listen-urls=tcp://127.0.0.1:" + (ports.get(i) + GRPC_PORT_OFFSET)));
    }

    static int portWithNext() throws IOException {
        while (true) {
            List<Integer> two = FreePorts.take(2);
            if (two.get(1) - two.get(0) == GRPC_PORT_OFFSET) {
                return two.get(0);
            }
        }
    }

    /// As the setting `serverAddr` of the clients takes it.
    String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /// Creates a user who may read and change keys with this prefix, and turns authentication on.
    /// Does nothing if it is on.
    void turnAuthenticationOn(String user, String password, String prefix) throws Exception {
        // A member that the clients use has applied each change when it responds.
        Member member = members.member(0);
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

    /// @param bytesPerSecond 0 removes the limit
    void limit(String user, long bytesPerSecond) {
        var change = new AuthChange.LimitUser(user, UserLimits.of(UserLimit.BYTES_PER_SECOND, bytesPerSecond));
        var applied = new CompletableFuture<Object>();
        members.member(0).write(change.onBehalfOf(Caller.of("root")), applied::complete);
        assertThat(applied.join()).asString().contains("Done");
    }

    /// A client of the SDK.
    Althing connect() {
        return members.connect();
    }

    /// Stops the leader. There must be a majority without it.
    void stopLeader() {
        members.stop(members.leader());
    }

    @Override
    public void close() {
        members.close();
    }
}
