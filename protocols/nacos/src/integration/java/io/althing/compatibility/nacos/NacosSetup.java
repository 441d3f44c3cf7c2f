package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Prepares a cluster for Nacos' clients.
final class NacosSetup {
    /// The clients compute the port for gRPC from that for HTTP.
    static final int GRPC_PORT_OFFSET = 1_000;

    private NacosSetup() {}

    /// One member serves Nacos' clients, and another one leads that has the protocol off.
    static TestCluster withLeaderWithoutProtocol() {
        var cluster = TestCluster.inJvm(2)
                .withProtocols("nacos")
                .withoutProtocolsAt(1)
                .startAll();
        LeaderChoice.move(cluster, 1);
        return cluster;
    }

    /// As the setting `serverAddr` of the clients takes it.
    static String addresses(TestCluster cluster) {
        return String.join(",", cluster.protocolAddresses("nacos"));
    }

    /// Creates a user who may read and change keys with this prefix, and turns authentication on.
    /// Does nothing if it is on.
    static void turnAuthenticationOn(TestCluster cluster, String user, String password, String prefix)
            throws Exception {
        // A member that the clients use has applied each change when it responds.
        Member member = cluster.member(0);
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
    static void limit(TestCluster cluster, String user, long bytesPerSecond) {
        var change = new AuthChange.LimitUser(user, UserLimits.of(UserLimit.BYTES_PER_SECOND, bytesPerSecond));
        var applied = new CompletableFuture<Object>();
        cluster.member(0).write(change.onBehalfOf(Caller.of("root")), applied::complete);
        assertThat(applied.join()).asString().contains("Done");
    }
}
