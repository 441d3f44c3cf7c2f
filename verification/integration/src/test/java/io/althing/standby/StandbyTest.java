package io.althing.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.althing.access.AnonymousRequests;
import io.althing.cli.local.MasterKeyFile;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.Grant;
import io.althing.client.kv.Get;
import io.althing.client.standby.Standbys;
import io.althing.node.Outcome;
import io.althing.node.runtime.RunningMember;
import io.althing.platform.feature.Features;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.server.CtlRunner;
import io.althing.server.tls.CertificateAuthority;
import io.althing.store.Store;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.command.Command;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs a primary and a standby with one member each. The simulator and `./althing chaos standby`
/// run more members, and faults.
@Timeout(240)
@Tag("extended")
class StandbyTest {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String[] PROTOCOLS = {
        "zookeeper", "consul", "kubernetes", "nacos", "redis", "terraform", "apollo", "dns", "seata", "rocketmq"
    };
    private static final String PASSWORD = "the password";

    @TempDir
    Path files;

    private static String stale(Althing althing, String key) {
        return althing.kv()
                .get(Get.key(key).allowStale())
                .await()
                .first()
                .map(found -> found.value().utf8())
                .orElse("");
    }

    private static void awaitWrite(Althing primary, Althing standby, String value) {
        primary.kv().put("marker", value).await();
        Polling.await(
                "the standby has " + value,
                LIMIT,
                () -> stale(standby, "marker").equals(value));
    }

    private static void awaitRole(Althing althing, Standbys.Role role) {
        Polling.await(
                "the role is " + role,
                LIMIT,
                () -> althing.standbys().status().await().role() == role);
    }

    private static void restart(TestCluster cluster) {
        cluster.stop(0);
        cluster.startAll();
    }

    /// Returns the status and the body of the response.
    private static String http(int port, String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(LIMIT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private static ZooKeeper zooKeeper(TestCluster cluster) throws IOException {
        var client = new ZooKeeper("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 30_000, _ -> {}, true);
        Polling.await("the session is open", LIMIT, () -> client.getState().isConnected());
        return client;
    }

    private static String createSequential(TestCluster cluster) throws Exception {
        ZooKeeper client = zooKeeper(cluster);
        try {
            return client.create("/id-", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        } finally {
            client.close();
        }
    }

    @Test
    void aStandbyOfABackupServesStaleReadsAndTakesOverWithoutRepeatingANumber() throws Exception {
        Path backups = files.resolve("backups");
        Path keys = Files.writeString(files.resolve("keys"), MasterKeyFile.withNewKey());
        String[] flags = {
            "--backup-to=" + backups,
            "--backup-interval=100ms",
            "--secret-keys=file:" + keys,
            "--kubernetes-controllers=none",
            "--rocketmq-create-topics"
        };
        try (TestCluster first =
                        TestCluster.inJvm(1, flags).withProtocols(PROTOCOLS).startAll();
                TestCluster second = TestCluster.inJvm(1, flags)
                        .withProtocols(PROTOCOLS)
                        .withFlags("--standby-of=" + backups)
                        .startAll();
                Althing primary = first.connect();
                Althing standby = second.connect()) {
            String znode = createSequential(first);
            checkProtocols(first, second, () -> awaitWrite(primary, standby, "of all protocols"), znode);
            checkMoreProtocols(first, second, () -> awaitWrite(primary, standby, "of more protocols"));
            Standbys.Progress progress =
                    standby.standbys().status().await().progress().orElseThrow();
            assertThat(progress.checkedIndex()).isGreaterThan(progress.index() - 5);
            assertThat(second.metrics(0)).doesNotContainPattern("althing_controller_running\\S* 1");

            long lease = 77;
            first.member(0).write(Command.GrantLease.ofSeconds(lease, 600), _ -> {});
            awaitWrite(primary, standby, "with a lease");
            // The primary issues numbers that never reach the backup.
            first.stop(0);
            first.withFlags("--backup-to=" + files.resolve("elsewhere")).startAll();
            long unseenId = primary.numbers().number("ids").increment().await();
            long unseenToken = primary.locks().lock("job").acquire().await().token();
            String unseenZnode = createSequential(first);
            long unseenRevision = primary.kv().put("unseen", "").await().revision();
            first.stop(0);

            Standbys.Promoted promoted =
                    standby.standbys().promote(Duration.ZERO, false).await();
            assertThat(promoted.hasLostNothing()).isFalse();
            assertThat(promoted.completeUntil()).isPresent();
            assertThat(standby.numbers().number("ids").increment().await()).isGreaterThan(unseenId);
            assertThat(standby.numbers().number("quantity").add(3).await()).isEqualTo(3);
            assertThat(standby.locks().lock("job").acquire().await().token()).isGreaterThan(unseenToken);
            assertThat(createSequential(second)).isGreaterThan(unseenZnode);
            checkWaitingClients(second, unseenRevision);
            var renewal = new CompletableFuture<Outcome<Long>>();
            second.member(0).keepAlive(lease, renewal::complete);
            assertThat(renewal.join()).isEqualTo(new Outcome.Answered<>(0L));

            checkReturn(first, second, backups);
        }
    }

    /// Clients that have seen a lost write must get the current value, and not wait for the next
    /// change.
    private static void checkWaitingClients(TestCluster promoted, long lostRevision) throws Exception {
        assertThat(http(port(promoted, "consul"), "GET", "/v1/kv/colour?raw&wait=10m&index=" + lostRevision, ""))
                .isEqualTo("200 green");
        String known = "[{\"namespaceName\":\"application\",\"notificationId\":" + lostRevision + "}]";
        String poll = "/notifications/v2?appId=shop&cluster=default&notifications="
                + URLEncoder.encode(known, StandardCharsets.UTF_8);
        assertThat(http(port(promoted, "apollo"), "GET", poll, "")).startsWith("200");
    }

    private static int port(TestCluster cluster, String protocol) {
        return cluster.server(0).protocolAddresses(protocol).getFirst().getPort();
    }

    private static void checkMoreProtocols(TestCluster first, TestCluster second, Runnable awaitStandby)
            throws Exception {
        String namespace = "/openapi/v1/envs/default/apps/shop/clusters/default/namespaces/application";
        String item = "{\"key\":\"colour\",\"value\":\"yellow\"}";
        int apollo = port(first, "apollo");
        http(apollo, "POST", "/openapi/v1/apps", "{\"app\":{\"appId\":\"shop\",\"name\":\"shop\"}}");
        http(apollo, "POST", namespace + "/items", item);
        assertThat(http(apollo, "POST", namespace + "/releases", "{\"releaseTitle\":\"first\"}"))
                .startsWith("200");
        String instance = "{\"Node\":\"n\",\"Address\":\"192.0.2.7\",\"Service\":{\"Service\":\"web\",\"Port\":80}}";
        http(port(first, "consul"), "PUT", "/v1/catalog/register", instance);
        var message = Map.of("producerGroup", "shop", "topic", "orders", "queueId", "0", "sysFlag", "0");
        assertThat(AnonymousRequests.rocketMq(port(first, "rocketmq"), RemotingRequest.SEND, message))
                .contains("msgId");
        awaitStandby.run();
        String primary = first.url(0);

        assertThat(http(port(second, "apollo"), "GET", "/configs/shop/default/application", ""))
                .startsWith("200")
                .contains("yellow");
        assertThat(http(port(second, "apollo"), "POST", namespace + "/items", item.replace("colour", "other")))
                .startsWith("5")
                .contains(primary);
        assertThat(AnonymousRequests.dns(second.protocolPort(0, "dns"), "A web.service.consul."))
                .contains("192.0.2.7");
        assertThat(AnonymousRequests.rocketMq(port(second, "rocketmq"), RemotingRequest.SEND, message))
                .contains(primary);
        assertThat(AnonymousRequests.seata(port(second, "seata"), "GLOBAL_BEGIN {transactionName:t,timeout:60000}"))
                .contains(primary);
    }

    private static void checkReturn(TestCluster first, TestCluster second, Path backups) {
        try (Althing primary = first.connect(AlthingOptions.defaults().lazily());
                Althing standby = second.connect()) {
            // The old primary finds the note in its backup, and then follows the new primary's own backup.
            Polling.await(
                    "the new primary has a backup", LIMIT, () -> second.metric(0, "althing_backup_fulls_total") > 0);
            Polling.await(
                    "the note is written",
                    LIMIT,
                    () -> !standby.standbys().status().await().isOldPrimaryUnconfirmed());
            first.withFlags("--backup-to=" + backups, "--standby-of=" + backups).startAll();
            awaitRole(primary, Standbys.Role.RETIRED);
            primary.standbys().rejoin().await();
            awaitWrite(standby, primary, "of the new primary");

            assertThat(primary.standbys().switchOver().await().hasLostNothing()).isTrue();
            Polling.await("the backup is continued", LIMIT, () -> first.metric(0, "althing_backup_fulls_total") > 0);
        }
    }

    private static void checkProtocols(TestCluster first, TestCluster second, Runnable awaitStandby, String znode)
            throws Exception {
        String nacos = "/nacos/v1/cs/configs?dataId=file&group=app";
        String namespace = "{\"metadata\":{\"name\":\"shop\"}}";
        http(first.protocolPort(0, "consul"), "PUT", "/v1/kv/colour", "green");
        http(first.server(0).protocolAddresses("nacos").getFirst().getPort(), "POST", nacos + "&content=blue", "");
        http(first.protocolPort(0, "kubernetes"), "POST", "/api/v1/namespaces", namespace);
        try (var redis = new RespClient(first.protocolPort(0, "redis"))) {
            redis.run("SET colour red");
        }
        awaitStandby.run();
        String primary = first.url(0);

        int consul = second.protocolPort(0, "consul");
        assertThat(http(consul, "GET", "/v1/kv/colour?stale&raw", "")).isEqualTo("200 green");
        assertThat(http(consul, "GET", "/v1/kv/colour?consistent", ""))
                .startsWith("500")
                .contains(primary);
        assertThat(http(consul, "PUT", "/v1/kv/colour", "x")).startsWith("500").contains(primary);
        assertThat(http(second.server(0).protocolAddresses("nacos").getFirst().getPort(), "GET", nacos, ""))
                .isEqualTo("200 blue");
        assertThat(http(
                        second.server(0).protocolAddresses("nacos").getFirst().getPort(),
                        "POST",
                        nacos + "&content=x",
                        ""))
                .startsWith("5")
                .contains(primary);
        int kubernetes = second.protocolPort(0, "kubernetes");
        assertThat(http(kubernetes, "GET", "/api/v1/namespaces?resourceVersion=0", ""))
                .startsWith("200")
                .contains("shop");
        assertThat(http(kubernetes, "POST", "/api/v1/namespaces", namespace.replace("shop", "x")))
                .startsWith("503")
                .contains(primary);
        int client = second.clientPort(0);
        assertThat(http(client, "POST", "/v3/kv/put", "{\"key\":\"YQ==\"}"))
                .startsWith("503")
                .contains(primary);
        assertThat(http(client, "POST", "/v3/kv/range", "{\"key\":\"YQ==\"}"))
                .startsWith("503")
                .contains(primary);
        assertThat(http(client, "LOCK", "/terraform/state/shop", "{\"ID\":\"a\"}"))
                .startsWith("503")
                .contains(primary);
        assertThat(http(client, "GET", "/readyz", "")).startsWith("200");
        try (var redis = new RespClient(second.protocolPort(0, "redis"))) {
            assertThat(redis.run("GET colour")).contains("red");
            assertThat(redis.run("SET colour x")).contains("READONLY You can't write", primary);
            assertThat(redis.run("ROLE")).contains("slave");
        }
        ZooKeeper zooKeeper = zooKeeper(second);
        try {
            assertThat(zooKeeper.exists(znode, false)).isNotNull();
            assertThatThrownBy(() -> zooKeeper.delete(znode, -1))
                    .isInstanceOf(KeeperException.NotReadOnlyException.class);
        } finally {
            zooKeeper.close();
        }
    }

    @Test
    @Tag("thorough")
    void aStandbyOfASecuredClusterStopsAtAGapUntilItRejoinsAndASwitchKeepsLocks() throws Exception {
        createCertificates();
        Path password = Files.writeString(files.resolve("password"), "wrong\n");
        AlthingOptions root = AlthingOptions.defaults().login("root", PASSWORD);
        try (TestCluster first = TestCluster.inJvm(
                                1, "--bcrypt-cost=4", "--snapshot-count=10", "--snapshot-catchup-entries=1")
                        .withTls(
                                "--cert-file=" + files.resolve("m.pem"),
                                "--key-file=" + files.resolve("m.key"),
                                "--peer-auto-tls")
                        .startAll()
                        .enableAuthentication(PASSWORD);
                TestCluster second = TestCluster.inJvm(
                        1,
                        "--standby-of=" + first.tlsUrls().getFirst(),
                        "--standby-user=root",
                        "--standby-password-file=" + password,
                        "--standby-trusted-ca-file=" + files.resolve("ca.pem"))) {
            startWithAWrongPasswordFirst(second, password);
            try (Althing primary = first.connect(root);
                    Althing standby = second.connect(root);
                    Althing both = Althing.connect(List.of(first.url(0), second.url(0)), root)) {
                awaitWrite(primary, standby, "first");
                assertThat(primary.standbys().status().await().standbys()).hasSize(1);
                assertThatThrownBy(() -> standby.kv()
                                .withTimeout(Duration.ofSeconds(5))
                                .put("a", "b")
                                .await())
                        .hasMessageContaining("is a standby");

                second.stop(0);
                forgetTheStandby(first, primary);
                second.startAll();
                awaitStop(standby, "does not have the standby's last entry");
                standby.standbys().rejoin().await();
                awaitWrite(primary, standby, "after the gap");
                assertThat(second.member(0)
                                .metrics()
                                .snapshotTransfers
                                .sync
                                .values()
                                .count())
                        .as("installed copies")
                        .isOne();

                checkSwitch(primary, standby, both);
            }
        }
    }

    @Test
    void aSecondStandbyReportsThatAnotherHasTakenOverAndOnlyOneOfThemStaysThePrimary() {
        try (TestCluster first = TestCluster.inJvm(1).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                TestCluster third =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                Althing earlier = second.connect();
                Althing later = third.connect()) {
            earlier.standbys().switchOver().await();
            Polling.await(
                    "the other standby names the new primary",
                    LIMIT,
                    () -> later.standbys()
                            .status()
                            .await()
                            .progress()
                            .orElseThrow()
                            .problem()
                            .contains(second.url(0)));

            later.standbys().promote(Duration.ZERO, false).await();
            Polling.await(
                    "the first primary knows both promotions",
                    LIMIT,
                    () -> !later.standbys().status().await().isOldPrimaryUnconfirmed());
            // A new leader asks its source at once.
            restart(second);
            awaitRole(earlier, Standbys.Role.RETIRED);
            assertThat(earlier.standbys().status().await().primaryUrls()).containsExactly(third.url(0));
        }
    }

    private static void awaitStop(Althing standby, String cause) {
        Polling.await("the standby stops", LIMIT, () -> problem(standby).contains("has stopped"));
        assertThat(problem(standby)).contains(cause, "ctl standby promote", "ctl standby rejoin", "standby.md");
    }

    private static String problem(Althing standby) {
        return standby.standbys().status().await().progress().orElseThrow().problem();
    }

    @Test
    void aStandbyKeepsTheWritesThatItsPrimaryHasLostByGoingBack() throws Exception {
        try (TestCluster first = TestCluster.inJvm(1).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                Althing primary = first.connect();
                Althing standby = second.connect()) {
            awaitWrite(primary, standby, "before the snapshot");
            first.stop(0);
            copy(first.directory(0), files.resolve("snapshot"));
            first.startAll();
            awaitWrite(primary, standby, "the only copy");
            long index = first.member(0).store().applied().index();

            // The standby returns only when the primary's log is longer again, and has the same term.
            second.stop(0);
            first.stop(0);
            Files.move(first.directory(0), files.resolve("lost"));
            copy(files.resolve("snapshot"), first.directory(0));
            first.startAll();
            while (first.member(0).store().applied().index() < index + 10) {
                primary.kv().put("marker", "of another history").await();
            }
            second.startAll();
            awaitStop(standby, "gone back in time");
            restart(second);
            assertThat(stale(standby, "marker")).isEqualTo("the only copy");
            assertThat(second.metric(0, "althing_standby_stopped")).isOne();
            assertThatThrownBy(() -> standby.standbys().switchOver().await())
                    .hasMessageContaining("needs a standby that follows");

            standby.standbys().rejoin().await();
            awaitWrite(primary, standby, "after the rejoin");
            assertThat(recovered(second.directory(0).resolve("store"))).isEqualTo("the only copy");
        }
    }

    @Test
    void aRejoinWhoseCopyDoesNotFitIsRefusedAndTheStandbyKeepsFollowing() {
        try (TestCluster first = TestCluster.inJvm(1).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                Althing primary = first.connect();
                Althing standby = second.connect()) {
            awaitWrite(primary, standby, "before");
            var disk = second.member(0).condition().disk();
            var real = disk.whyNoSpaceForCopy;
            disk.whyNoSpaceForCopy = bytes -> real.apply(bytes + (1L << 60));

            assertThatThrownBy(() -> standby.standbys().rejoin().await())
                    .hasMessageContainingAll("cannot take a full copy", "MiB are free");
            assertThat(second.member(0).store().sites().standby().need()).isEqualTo(StandbyState.Need.ENTRIES);
            awaitWrite(primary, standby, "after");
        }
    }

    /// Begins a rejoin, and stops both clusters before the first part of the copy is sent.
    private static void interruptRejoin(TestCluster first, TestCluster second, Althing standby) {
        // The standby checks its space when the source has opened the copy.
        second.member(0).condition().disk().whyNoSpaceForCopy = _ -> {
            if (first.isRunning(0)) {
                first.kill(0);
            }
            return "";
        };
        standby.standbys().rejoin().await();
        second.stop(0);
    }

    @Test
    @Tag("thorough")
    void anInterruptedRejoinContinuesOnlyWithTheHistoryThatTheOperatorHasChosen() throws Exception {
        try (TestCluster first = TestCluster.inJvm(1).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                Althing primary = first.connect();
                Althing standby = second.connect()) {
            first.stop(0);
            copy(first.directory(0), files.resolve("snapshot"));
            first.startAll();
            awaitWrite(primary, standby, "the only copy");
            long index = first.member(0).store().applied().index();
            interruptRejoin(first, second, standby);

            Files.move(first.directory(0), files.resolve("true"));
            copy(files.resolve("snapshot"), first.directory(0));
            first.startAll();
            while (first.member(0).store().applied().index() < index + 50) {
                primary.kv().put("marker", "of another history").await();
            }
            second.startAll();
            Polling.await(
                    "the standby decides",
                    LIMIT,
                    () -> second.metric(0, "althing_standby_stopped") == 1
                            || !stale(standby, "marker").equals("the only copy"));
            assertThat(stale(standby, "marker")).isEqualTo("the only copy");
            awaitStop(standby, "of the full copy that was begun");

            first.stop(0);
            restart(second);
            assertThat(second.metric(0, "althing_standby_stopped")).isOne();
            Files.move(first.directory(0), files.resolve("false"));
            Files.move(files.resolve("true"), first.directory(0));
            first.startAll();
            awaitWrite(primary, standby, "of the true source");
        }
    }

    @Test
    void nothingWaitsAtARetiredPrimaryAndOnlyThePrimaryPassesTheCheckForBalancers() throws Exception {
        try (TestCluster first = TestCluster.inJvm(1).withProtocols(PROTOCOLS).startAll();
                TestCluster second =
                        TestCluster.inJvm(1, "--standby-of=" + first.url(0)).startAll();
                Althing primary = first.connect();
                Althing standby = second.connect()) {
            awaitWrite(primary, standby, "first");
            assertThat(http(first.clientPort(0), "GET", "/readyz/primary", "")).startsWith("200");
            assertThat(http(second.clientPort(0), "GET", "/readyz/primary", "")).startsWith("503");
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            "127.0.0.1", first.clientPort(0), InsecureChannelCredentials.create())
                    .build();
            try (var redis = new Socket("127.0.0.1", first.protocolPort(0, "redis"))) {
                redis.setSoTimeout((int) LIMIT.toMillis());
                redis.getOutputStream().write("SUBSCRIBE news\r\n".getBytes(StandardCharsets.UTF_8));
                CompletableFuture<Status> watch = call(channel, "etcdserverpb.Watch/Watch", MethodType.BIDI_STREAMING);
                ZooKeeper zooKeeper = zooKeeper(first);
                var disconnected = new CompletableFuture<Boolean>();
                zooKeeper.exists("/never", event -> disconnected.complete(true));

                standby.standbys().switchOver().await();

                assertThat(watch.join().getDescription()).contains("no longer the primary", second.url(0));
                assertThat(call(channel, "althing.v1.Services/Subscribe", MethodType.BIDI_STREAMING)
                                .join()
                                .getCode())
                        .isEqualTo(Status.Code.UNAVAILABLE);
                assertThat(redis.getInputStream().readAllBytes()).asString().contains("news");
                disconnected.join();
                zooKeeper.close();
                assertThatThrownBy(() -> http(
                                port(first, "consul"),
                                "GET",
                                "/v1/kv/never?stale&wait=10m&index="
                                        + first.member(0).store().revision(),
                                ""))
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(HttpTimeoutException.class);
            } finally {
                channel.shutdownNow();
            }
            assertThat(stale(primary, "marker")).isEqualTo("first");
            assertThat(http(first.clientPort(0), "GET", "/readyz/primary", "")).startsWith("503");
            assertThat(http(first.protocolPort(0, "kubernetes"), "GET", "/readyz/primary", ""))
                    .startsWith("503");
            Polling.await(
                    "the new primary is ready",
                    LIMIT,
                    () -> second.page(0, "/readyz/primary").equals("ok\n"));
        }
    }

    /// Opens a call that sends nothing, and returns the status with which it ends.
    private static CompletableFuture<Status> call(ManagedChannel channel, String name, MethodType type) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var method = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(name)
                .setType(type);
        var end = new CompletableFuture<Status>();
        var listener = new ClientCall.Listener<Empty>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status);
            }
        };
        channel.newCall(method.build(), CallOptions.DEFAULT).start(listener, new Metadata());
        return end.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Restores the store that a rejoin has replaced, and returns its marker.
    private String recovered(Path stores) throws IOException {
        Path replaced;
        try (Stream<Path> all = Files.list(stores)) {
            replaced = all.filter(each -> each.getFileName().toString().startsWith("replaced-"))
                    .findAny()
                    .orElseThrow();
        }
        Path restored = files.resolve("restored");
        assertThat(CtlRunner.output("snapshot", "restore", replaced.toString(), "--name=old", "--data-dir=" + restored))
                .contains("restored member old");
        try (Store store =
                Store.open(new RocksDbDirectory(restored.resolve("store")).open(), Features.stateMachines())) {
            var marker = store.rangeUnchecked(RangeQuery.of(KeyRange.single(Bytes.utf8("marker"))));
            var directory = new RocksDbDirectory(stores);
            directory.deleteReplacedBefore(1);
            assertThat(replaced).exists();
            directory.deleteReplacedBefore(Long.MAX_VALUE);
            assertThat(replaced).doesNotExist();
            return new String(marker.pairs().getFirst().value().array(), StandardCharsets.UTF_8);
        }
    }

    private static void startWithAWrongPasswordFirst(TestCluster second, Path password) throws IOException {
        second.restart(0);
        try (Althing anonymous = second.connect(AlthingOptions.defaults().lazily())) {
            Polling.await(
                    "the standby says why it has no copy",
                    LIMIT,
                    () -> anonymous
                            .standbys()
                            .status()
                            .await()
                            .progress()
                            .orElseThrow()
                            .problem()
                            .contains("password"));
        }
        assertThat(second.member(0).isCaughtUp()).isFalse();
        Files.writeString(password, PASSWORD + "\n");
        restart(second);
    }

    private void createCertificates() throws IOException {
        var authority = new CertificateAuthority();
        authority.writeCertificate(files.resolve("ca.pem"));
        authority.issue("m0", List.of("127.0.0.1"), files.resolve("m.pem"), files.resolve("m.key"));
    }

    private static void checkSwitch(Althing primary, Althing standby, Althing both) {
        Grant grant = both.locks().lock("job").acquire().await();
        long id = both.numbers().number("ids").increment().await();
        Standbys.Promoted promoted = standby.standbys().switchOver().await();
        assertThat(promoted.hasLostNothing()).isTrue();
        assertThat(primary.standbys().status().await().role()).isEqualTo(Standbys.Role.RETIRED);
        assertThat(both.numbers().number("ids").increment().await()).isEqualTo(id + 1);
        assertThat(standby.locks().lock("job").tryAcquire().await()).isEmpty();
        assertThat(grant.release().await()).isTrue();
    }

    /// Makes the primary compact the log that the standby needs, as it would after a day.
    private static void forgetTheStandby(TestCluster cluster, Althing primary) throws IOException {
        RunningMember member = (RunningMember) cluster.member(0);
        StandbyReport known = member.store().sites().own().standbys().getFirst();
        long needed = member.store().applied().index() + 1;
        member.write(
                new SiteChange.Report(new StandbyReport(known.clusterId(), List.of(), Long.MAX_VALUE, 0, 0)), _ -> {});
        while (!member.committedLog().read(needed, needed, 1).isEmpty()
                || member.store().applied().index() < needed) {
            primary.kv().put("filler", "").await();
        }
    }
}
