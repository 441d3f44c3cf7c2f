package io.althing.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Curator and kazoo in a cluster with authentication. Each user has a role for the prefix `/USER/`.
class CuratorRolesTest {
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.inJvm(1).withProtocols("zookeeper").startAll();
        var hashed = new CompletableFuture<String>();
        try (var hasher = new PasswordHasher(4, Thread.ofPlatform().factory())) {
            hasher.hash("secret", hashed::complete);
            hashed.get(60, TimeUnit.SECONDS);
        }
        var changes = new ArrayList<AuthChange>(
                List.of(new AuthChange.AddUser("root", hashed.get()), new AuthChange.GrantRole("root", "root")));
        for (String user : List.of("app", "orders", "stock", "team/app", "python", "group/python", "deep/er/app")) {
            var range = KeyRange.prefix(Bytes.utf8("/" + user + "/"));
            changes.add(new AuthChange.AddUser(user, hashed.get()));
            changes.add(new AuthChange.AddRole(user));
            changes.add(new AuthChange.GrantPermission(
                    user, new RangePermission(RangePermission.Access.READ_WRITE, range)));
            changes.add(new AuthChange.GrantRole(user, user));
        }
        changes.add(new AuthChange.Enable(Bytes.utf8("key")));
        for (AuthChange change : changes) {
            var applied = new CompletableFuture<Object>();
            cluster.member(0).write(change, applied::complete);
            assertThat(applied.get(60, TimeUnit.SECONDS)).asString().doesNotContain("Failed");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// @param namespace null for none
    private static CuratorFramework client(String namespace, String... users) {
        var client = CuratorFrameworkFactory.builder()
                .connectString("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"))
                .retryPolicy(new RetryOneTime(1))
                .namespace(namespace)
                .authorization(Stream.of(users)
                        .map(user -> new AuthInfo("digest", (user + ":secret").getBytes(UTF_8)))
                        .toList())
                .build();
        client.start();
        return client;
    }

    @Test
    void aRoleForAPrefixCoversTheNamespaceOfThatName() throws Exception {
        try (var client = client("app", "app")) {
            client.create().creatingParentsIfNeeded().forPath("/a/b", new byte[] {1});
            var lock = new InterProcessMutex(client, "/lock");
            assertThat(lock.acquire(60, TimeUnit.SECONDS)).isTrue();

            assertThat(client.getData().forPath("/a/b")).containsExactly(1);
            assertThat(client.getChildren().forPath("/")).containsExactlyInAnyOrder("a", "lock");
            var outside = client.usingNamespace(null);
            for (String path : List.of("/ap", "/apple", "/app-2")) {
                assertThatThrownBy(() -> outside.checkExists().forPath(path))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                assertThatThrownBy(() -> outside.setData().forPath(path))
                        .isInstanceOf(KeeperException.NoAuthException.class);
            }
        }
    }

    @Test
    void aNestedNamespaceNeedsNoRoleForItsParentOnceItExists() throws Exception {
        try (var root = client(null, "root");
                var client = client("team/app", "team/app")) {
            root.create().forPath("/team");

            assertThat(client.create().creatingParentsIfNeeded().forPath("/a/b"))
                    .isEqualTo("/a/b");
        }
    }

    @Test
    void ancestorsOfAPrefixShowOnlyWhetherTheyExist() throws Exception {
        try (var root = client(null, "root");
                var client = client(null, "deep/er/app");
                var stranger = client(null)) {
            root.create().forPath("/deep", new byte[] {1});
            var zooKeeper = client.getZookeeperClient().getZooKeeper();

            assertThat(zooKeeper.exists("/", false)).isEqualTo(new Stat());
            assertThat(zooKeeper.exists("/deep", false)).isEqualTo(new Stat());
            assertThat(zooKeeper.exists("/deep/er", false)).isNull();
            List<ThrowingCallable> refused = List.of(
                    () -> zooKeeper.exists("/deep", true),
                    () -> zooKeeper.exists("/dee", false),
                    () -> zooKeeper.exists("/deep/other", false),
                    () -> zooKeeper.getData("/deep", false, null),
                    () -> zooKeeper.getChildren("/", false),
                    () -> client.setData().forPath("/"),
                    () -> client.create().forPath("/deep/er"),
                    () -> stranger.checkExists().forPath("/"));
            refused.forEach(each -> assertThatThrownBy(each).isInstanceOf(KeeperException.NoAuthException.class));
        }
    }

    @Test
    void kazooCreatesThePathOfItsPrefix(@TempDir Path folder) throws Exception {
        Path python = ForeignPrograms.pythonWith("kazoo");
        try (var root = client(null, "root")) {
            root.create().forPath("/group");
        }
        String script = """
                import sys
                from kazoo.client import KazooClient
                for user in ("python", "group/python"):
                    client = KazooClient(sys.argv[1], auth_data=[("digest", user + ":secret")])
                    client.start(timeout=60)
                    top = "/" + user
                    client.ensure_path(top + "/a/b")
                    client.delete(top, recursive=True)
                    print(client.create(top + "/a/b", makepath=True))
                    client.delete(top, recursive=True)
                    print(client.Lock(top + "/lock").acquire(timeout=60))
                    client.stop()
                """;
        ChildProgram client =
                ChildProgram.of(python, "-c", script, "127.0.0.1:" + cluster.protocolPort(0, "zookeeper"));
        assertThat(client.run().output()).isEqualTo("/python/a/b\nTrue\n/group/python/a/b\nTrue\n");
    }

    @Test
    void theRolesOfSeveralLoginsAddUp() throws Exception {
        try (var client = client(null, "orders", "stock")) {
            client.create().forPath("/orders");
            client.create().forPath("/stock");
            var operation = client.transactionOp();

            client.transaction()
                    .forOperations(
                            operation.create().forPath("/orders/1"),
                            operation.create().forPath("/stock/1"));
            assertThatThrownBy(() -> client.transaction()
                            .forOperations(
                                    operation.create().forPath("/orders/2"),
                                    operation.create().forPath("/other")))
                    .isInstanceOf(KeeperException.NoAuthException.class);

            assertThat(client.getChildren().forPath("/orders")).containsExactly("1");
            assertThat(client.getChildren().forPath("/stock")).containsExactly("1");
        }
    }
}
