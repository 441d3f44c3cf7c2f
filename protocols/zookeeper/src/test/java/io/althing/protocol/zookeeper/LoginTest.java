package io.althing.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginTest {
    @Test
    void aNodeIsOnlyForThoseInItsAcl() throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("super:all");
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.SUPER_DIGEST, digest))) {
            var ann = server.client();
            ann.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            ann.create("/ann", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            assertThat(ann.whoAmI())
                    .extracting(info -> info.getAuthScheme() + ":" + info.getUser())
                    .containsExactly("ip:127.0.0.1", "digest:ann");
            var bob = server.client();
            assertThatThrownBy(() -> bob.getData("/ann", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            bob.addAuthInfo("digest", "super:all".getBytes(UTF_8));
            assertThat(bob.getData("/ann", false, null)).isNull();
        }
    }

    @Test
    void anUnknownSchemeEndsTheConnection() throws Exception {
        try (var server = new ZooKeeperFixture();
                var client = RawClient.connected(server.port())) {
            client.send(-4, ZooDefs.OpCode.auth, new AuthPacket(0, "none", new byte[1]));
            assertThat(client.header().getErr()).isEqualTo(KeeperException.Code.AUTHFAILED.intValue());
            assertThat(client.rest()).isEmpty();
        }
    }

    private static void apply(ZooKeeperFixture server, Command command) throws Exception {
        var applied = new CompletableFuture<Object>();
        server.member.write(command, applied::complete);
        assertThat(applied.get(10, TimeUnit.SECONDS)).asString().doesNotContain(CommandResult.Failed.class.getName());
    }

    /// The user ann with the password 1 may read and write all paths that begin with `/app`.
    private static void enableAuthentication(ZooKeeperFixture server) throws Exception {
        var hashed = new CompletableFuture<String>();
        server.context.passwordHasher().hash("1", hashed::complete);
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", ""),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("ann", hashed.get(10, TimeUnit.SECONDS)),
                new AuthChange.AddRole("app"),
                new AuthChange.GrantPermission(
                        "app",
                        new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.utf8("/app")))),
                new AuthChange.GrantRole("ann", "app"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            apply(server, change);
        }
    }

    @Test
    void usersOfTheClusterHaveTheirRoles() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            enableAuthentication(server);
            var client = server.client();
            assertThatThrownBy(() -> client.exists("/app", false)).isInstanceOf(KeeperException.NoAuthException.class);
            client.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            client.create("/app", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(client.exists("/app", false)).isNotNull();
            assertThatThrownBy(() -> client.create("/other", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            try (var wrong = RawClient.connected(server.port())) {
                wrong.send(-4, ZooDefs.OpCode.auth, new AuthPacket(0, "digest", "ann:2".getBytes(UTF_8)));
                assertThat(wrong.header().getErr()).isEqualTo(KeeperException.Code.AUTHFAILED.intValue());
            }
        }
    }

    @Test
    void withAnonymousClientsWrongPasswordsFailNoDigestAndCostNoUserItsRoles() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            enableAuthentication(server);
            apply(server, new AuthChange.AddUser("anonymous@zookeeper", "").onBehalfOf(Caller.of("root")));
            var ann = server.client();
            // Were each of the first ones a guess, they would take minutes.
            for (char password : ("a".repeat(30) + "bcde").toCharArray()) {
                try (var other = RawClient.connected(server.port())) {
                    other.send(
                            -4, ZooDefs.OpCode.auth, new AuthPacket(0, "digest", ("ann:" + password).getBytes(UTF_8)));
                    assertThat(other.header().getErr()).isZero();
                }
            }

            ann.addAuthInfo("digest", "ann:1".getBytes(UTF_8));

            create(ann, "/app", CreateMode.PERSISTENT);
        }
    }

    /// Such as node-zookeeper-client, which sends pings only while it receives nothing.
    @Test
    @Tag("extended")
    void aSilentClientKeepsItsSessionWhileItsRequestsWaitForARate() throws Exception {
        try (var server = new ZooKeeperFixture();
                var client = new RawClient(server.port())) {
            enableAuthentication(server);
            apply(
                    server,
                    new AuthChange.LimitUser("ann", UserLimits.of(UserLimit.REQUESTS_PER_SECOND, 1))
                            .onBehalfOf(Caller.of("root")));
            client.connect(0, 0, new byte[16], 4_000);
            client.send(-4, ZooDefs.OpCode.auth, new AuthPacket(0, "digest", "ann:1".getBytes(UTF_8)));
            int last = 8;
            long began = System.nanoTime();
            for (int xid = 1; xid <= last; xid++) {
                client.send(xid, ZooDefs.OpCode.exists, new ExistsRequest("/app", false));
            }

            var header = client.header();
            while (header.getXid() != last) {
                header = client.header();
            }

            assertThat(header.getErr()).isEqualTo(KeeperException.Code.NONODE.intValue());
            assertThat(System.nanoTime() - began).isGreaterThan(TimeUnit.SECONDS.toNanos(5));
        }
    }

    @Test
    void theHashOfAUsersPasswordIsNotStored() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            enableAuthentication(server);
            var client = server.client();
            client.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            var byHash = new Id("digest", DigestAuthenticationProvider.generateDigest("ann:1"));
            var other = new Id("digest", DigestAuthenticationProvider.generateDigest("anna:1"));

            client.create("/app", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            client.create("/app/own", null, Arrays.asList(new ACL(ZooDefs.Perms.ALL, byHash)), CreateMode.PERSISTENT);
            client.create("/app/other", null, Arrays.asList(new ACL(ZooDefs.Perms.ALL, other)), CreateMode.PERSISTENT);

            assertThat(client.getACL("/app", null).getFirst().getId().getId()).isEqualTo("ann:*");
            client.setData("/app/own", new byte[1], -1);
            assertThatThrownBy(() -> client.setData("/app/other", new byte[1], -1))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    @Test
    void aLaterLoginTakesNothingAway() throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("super:all");
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.SUPER_DIGEST, digest))) {
            enableAuthentication(server);
            var client = server.client();

            client.addAuthInfo("digest", "super:all".getBytes(UTF_8));
            client.addAuthInfo("digest", "ann:1".getBytes(UTF_8));

            create(client, "/other", CreateMode.PERSISTENT);
            assertThat(client.exists("/other", false)).isNotNull();
        }
    }

    private static void create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    /// Not even whether a node exists.
    @Test
    void readsShowNothingOutsideTheRolesOfTheClient() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            var client = server.client();
            create(client, "/app", CreateMode.EPHEMERAL);
            create(client, "/secret", CreateMode.EPHEMERAL);
            enableAuthentication(server);
            assertUnreadable(client, "/app");
            assertUnreadable(client, "/missing");
            assertThat(client.getEphemerals()).isEmpty();

            client.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            assertUnreadable(client, "/secret");
            assertUnreadable(client, "/missing");
            assertThat(client.getEphemerals()).containsExactly("/app");
            assertThat(client.getACL("/app", null)).isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
            assertThatThrownBy(() -> client.getData("/app/missing", false, null))
                    .isInstanceOf(KeeperException.NoNodeException.class);
        }
    }

    private static void assertUnreadable(ZooKeeper client, String path) throws Exception {
        Map<String, ThrowingCallable> reads = Map.of(
                "exists", () -> client.exists(path, false),
                "getData", () -> client.getData(path, false, null),
                "getACL", () -> client.getACL(path, null),
                "getChildren", () -> client.getChildren(path, false),
                "getChildren2", () -> client.getChildren(path, false, null),
                "getAllChildrenNumber", () -> client.getAllChildrenNumber(path));
        reads.forEach((name, read) -> assertThat(catchThrowable(read))
                .as("%s %s", name, path)
                .isInstanceOf(KeeperException.NoAuthException.class));
        assertThat(client.multi(List.of(Op.getData(path), Op.getChildren(path))))
                .containsOnly(new OpResult.ErrorResult(KeeperException.Code.NOAUTH.intValue()));
    }

    @Test
    void aClientWithoutALoginSetsNoWatch() throws Exception {
        try (var server = new ZooKeeperFixture();
                var client = RawClient.connected(server.port())) {
            create(server.client(), "/app", CreateMode.PERSISTENT);
            enableAuthentication(server);
            client.send(1, ZooDefs.OpCode.addWatch, new AddWatchRequest("/", AddWatchMode.PERSISTENT.getMode()));
            assertThat(client.header().getErr()).isEqualTo(KeeperException.Code.NOAUTH.intValue());
            var paths = List.of("/app", "/missing");
            client.send(-8, ZooDefs.OpCode.setWatches2, new SetWatches2(0, paths, paths, paths, paths, paths));
            assertThat(client.header().getXid()).as("no event comes first").isEqualTo(-8);
            assertThat(server.figure("zk_watch_count")).isZero();
        }
    }

    @Test
    void eventsShowNothingOutsideTheRolesOfTheClient() throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("super:all");
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.SUPER_DIGEST, digest));
                var ann = RawClient.connected(server.port())) {
            var writer = server.client();
            writer.addAuthInfo("digest", "super:all".getBytes(UTF_8));
            create(writer, "/app", CreateMode.PERSISTENT);
            create(writer, "/secret", CreateMode.PERSISTENT);
            enableAuthentication(server);
            ann.send(-4, ZooDefs.OpCode.auth, new AuthPacket(0, "digest", "ann:1".getBytes(UTF_8)));
            assertThat(ann.header().getErr()).isZero();

            var paths = List.of("/secret", "/missing", "/app");
            ann.send(-8, ZooDefs.OpCode.setWatches2, new SetWatches2(0, paths, paths, paths, List.of(), List.of("/")));
            assertThat(ann.eventPaths()).containsExactly("/app", "/app", "/app");
            assertThat(server.figure("zk_watch_count")).as("the recursive one").isEqualTo(1);

            writer.setData("/secret", null, -1);
            writer.setData("/app", null, -1);
            ann.send(-2, ZooDefs.OpCode.ping);
            assertThat(ann.eventPaths()).containsExactly("/app");
        }
    }

    @Test
    void aClientLogsInWithSaslUntilItsNameHasAnotherUser(@TempDir Path directory) throws Exception {
        // Clients refuse DIGEST-MD5 otherwise.
        System.setProperty("zookeeper.fips-mode", "false");
        Path users = Files.writeString(directory.resolve("users"), "# users\nann=secret\n");
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                            DigestLoginModule.class.getName(),
                            AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                            Map.of("username", "ann", "password", "secret"))
                };
            }
        });
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.SASL_USERS, users.toString()))) {
            var client = server.client();
            var acl = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("sasl", "ann")));
            client.create("/sasl", new byte[] {1}, acl, CreateMode.PERSISTENT);
            assertThat(client.getData("/sasl", false, null)).containsExactly(1);

            apply(server, new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
            enableAuthentication(server);
            server.client().create("/app", new byte[0], acl, CreateMode.PERSISTENT);
            createAnnAgain(server, "another");
            assertThatThrownBy(() -> server.client().exists("/app2", false)).isInstanceOf(KeeperException.class);

            createAnnAgain(server, "secret");
            var successor = server.client();
            successor.create("/app2", new byte[] {2}, acl, CreateMode.PERSISTENT);
            assertThat(successor.getData("/app2", false, null)).containsExactly(2);
            assertThatThrownBy(() -> successor.getData("/app", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        } finally {
            Configuration.setConfiguration(null);
            System.clearProperty("zookeeper.fips-mode");
        }
    }

    @Test
    void aUserKeepsItsNodesAfterAuthenticationIsDisabled() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            enableAuthentication(server);
            var before = server.client();
            before.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            before.create("/app", new byte[1], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

            apply(server, new AuthChange.Disable().onBehalfOf(Caller.of("root")));

            var ann = server.client();
            ann.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
            assertThat(ann.getData("/app", false, null)).hasSize(1);
            var other = server.client();
            other.addAuthInfo("digest", "ann:2".getBytes(UTF_8));
            assertThatThrownBy(() -> other.getData("/app", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    private static void createAnnAgain(ZooKeeperFixture server, String password) throws Exception {
        var hashed = new CompletableFuture<String>();
        server.context.passwordHasher().hash(password, hashed::complete);
        for (AuthChange change : List.of(
                new AuthChange.DeleteUser("ann"),
                new AuthChange.AddUser("ann", hashed.join()),
                new AuthChange.GrantRole("ann", "app"))) {
            apply(server, change.onBehalfOf(Caller.of("root")));
        }
    }
}
