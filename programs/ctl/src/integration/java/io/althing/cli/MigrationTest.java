package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.cli.zookeeper.RealZooKeeper;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.rpc.Answer;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ForeignServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XReadGroupParams;

/// `ctl migrate from`, with data that etcd, ZooKeeper and Valkey have written.
@Tag("extended")
class MigrationTest {
    private static TestCluster cluster;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                .withProtocols("etcd", "redis")
                .startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Ran run(String command) {
        String to = command.startsWith("redis") && !command.contains("--to")
                ? " --to 127.0.0.1:" + cluster.protocolPort(0, "redis")
                : "";
        return CliRunner.of(cluster)
                .with("ALTHING_FROM_PASSWORD", "secret")
                .run(("migrate from " + command + to).split(" "));
    }

    private static String out(String command) {
        Ran ran = run(command);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    /// Runs a migration that copies what it can, and leaves other data out.
    private static String partly(String command) {
        Ran ran = run(command);
        assertThat(ran.code()).as(ran.err()).isEqualTo(3);
        assertThat(ran.err()).contains("left out");
        return ran.out();
    }

    private static String refusal(String command) {
        long revision = cluster.member(0).store().revision();
        Ran ran = run(command);
        assertThat(ran.code()).as(ran.out()).isOne();
        assertThat(cluster.member(0).store().revision()).isEqualTo(revision);
        return ran.err();
    }

    private void refusesDamaged(String system, Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Path bad = folder.resolve("bad");
        Files.write(bad, Arrays.copyOf(bytes, bytes.length - 100));
        assertThat(refusal(system + " " + bad)).contains("cut off", "nothing was written");
        bytes[bytes.length / 2] ^= 1;
        assertThat(refusal(system + " " + Files.write(bad, bytes))).contains("damaged", "nothing was written");
        assertThat(refusal(system + " " + Files.writeString(bad, "name: something else")))
                .contains(" no ", "nothing was written");
    }

    @Test
    void etcdsKeysAndUsersMoveAndPasswordsStayValid() throws IOException {
        List<Integer> ports = FreePorts.take(2);
        String url = "http://127.0.0.1:" + ports.getFirst();
        Path snapshot = folder.resolve("etcd.db");
        try (var _ = ForeignServer.start(
                        folder,
                        ports.getFirst(),
                        "etcd",
                        "--bcrypt-cost=4",
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=http://127.0.0.1:" + ports.getLast());
                Althing etcd = Althing.connect(List.of(url), AlthingOptions.defaults());
                Althing althing = cluster.connect()) {
            IntStream.range(0, 200)
                    .mapToObj(i -> etcd.kv().put("app/" + i, "v" + i))
                    .toList()
                    .forEach(Answer::await);
            etcd.kv().delete("app/7").await();
            etcd.kv().put("app/8", "newer").await();
            long lease = etcd.leases().grant(Duration.ofHours(1)).await().id();
            etcd.kv().put(Put.of("lock", "mine").withLease(lease)).await();
            for (String name : List.of("root", "ann")) {
                etcd.access().addRole(name).await();
                etcd.access().addUser(name, "secret").await();
                etcd.access().grantRole(name, name).await();
            }
            etcd.access()
                    .grant("ann", new Permission(Permission.Kind.READ, Keys.prefix("app/")))
                    .await();
            try (var out = Files.newOutputStream(snapshot);
                    var saved = etcd.maintenance().snapshot()) {
                saved.writeTo(out, _ -> {});
            }
            etcd.access().enable().await();

            refusesDamaged("etcd", snapshot);
            String running = "etcd --from " + url + " --from-user root";
            String file = "etcd " + snapshot;
            assertThat(partly(file + " --dry-run")).contains("would write 203 items", "keys with a lease (1: lock)");
            assertThat(refusal(file + " --compare")).contains("203 of 203 items differ");
            assertThat(out(file + " --prefix app/1")).contains("wrote 111 items");
            assertThat(out(running)).contains("wrote 4 items", "ctl auth enable", "ctl migrate follow etcd");
            assertThat(partly(file)).contains("wrote 88 items; all 203 items");
            althing.access().addUser("bob", "secret").await();
            assertThat(partly("etcd " + snapshot))
                    .contains(
                            "wrote 0 items; all 203 items",
                            "has already (2: ann, root)",
                            "only the cluster has (1: bob)");
            assertThat(refusal("etcd --from " + cluster.endpoint(0))).contains("are both at");

            althing.kv().put("app/8", "newest").await();
            assertThat(refusal(file)).contains("other content for keys: app/8", "--replace");
            assertThat(partly(file + " --replace")).contains("wrote 1 items");
            althing.access().enable().await();
        }
        annReadsWithHerOldPassword();
    }

    /// Turns authentication off again, for the other tests.
    private static void annReadsWithHerOldPassword() {
        try (Althing ann = cluster.connect(AlthingOptions.defaults().login("ann", "secret"));
                Althing root = cluster.connect(AlthingOptions.defaults().login("root", "secret"))) {
            try {
                assertThat(ann.kv().get("app/8").await().orElseThrow().value().utf8())
                        .isEqualTo("newer");
                assertThat(ann.kv().get("app/7").await()).isEmpty();
            } finally {
                root.access().disable().await();
            }
        }
    }

    @Test
    void anExportOfEtcdctlIsCheckedToItsEnd() throws IOException {
        String export =
                "{\"header\":{\"revision\":2},\"kvs\":[{\"key\":\"b25l\",\"value\":\"MQ==\"},{\"key\":\"dHdv\"}]}";
        Path file = folder.resolve("keys.json");
        assertThat(refusal("etcd " + Files.writeString(file, export.substring(0, 70))))
                .contains("incomplete");
        assertThat(refusal("etcd " + Files.writeString(file, export.replace("]}", "],\"more\":true}"))))
                .contains("without --limit");
        assertThat(refusal("etcd " + Files.writeString(file, export.replace(",\"value\":\"MQ==\"", ""))))
                .contains("without --keys-only");
        assertThat(out("etcd " + Files.writeString(file, export))).contains("wrote 2 items");
    }

    @Test
    void zooKeepersTreeMovesFromItsFiles() throws Exception {
        try (var zooKeeper = new RealZooKeeper(Files.createDirectory(folder.resolve("server")))) {
            zooKeeper.fill();
            Path files = zooKeeper.copyFiles(folder.resolve("copy"));
            assertThat(refusal("zookeeper " + Files.createDirectory(folder.resolve("empty"))))
                    .contains("no snapshot", "nothing was written");
            Path noLogs = Files.createDirectory(folder.resolve("no-logs"));
            assertThat(partly("zookeeper " + files + " --dry-run --log-dir " + noLogs))
                    .contains("does not carry over: changes after the snapshot", "--log-dir");
            assertThat(partly("zookeeper " + files))
                    .contains("ephemeral nodes (5: /locks/n-", "are equal")
                    .doesNotContain("wrote 0");
            assertThat(partly("zookeeper " + files)).contains("wrote 0 items").doesNotContain("--log-dir");

            zooKeeper.client().delete("/app/late", -1);
            Path later = zooKeeper.copyFiles(folder.resolve("later"));
            assertThat(refusal("zookeeper " + later)).contains("other content for znodes: /app");
            Ran replaced = run("zookeeper " + later + " --replace");
            assertThat(replaced.code()).isEqualTo(3);
            assertThat(replaced.out()).contains("are equal");
            assertThat(CliRunner.of(cluster).run("zk", "ls", "/app").out()).doesNotContain("late");
            assertThat(replaced.err()).contains("30 days in the snapshot");
            theDeletedNodeIsIn(replaced.err().replaceFirst("(?s).*in the snapshot (\\S+).*", "$1"));
        }
    }

    private static void theDeletedNodeIsIn(String snapshot) {
        try (var restored = TestCluster.inJvm(1)) {
            List<String> command = new ArrayList<>(List.of("snapshot", "restore", snapshot));
            List<String> flags = restored.flags(0);
            for (String flag : List.of("--name", "--data-dir", "--initial-cluster")) {
                command.add(flag + "=" + flags.get(flags.indexOf(flag) + 1));
            }
            command.add("--initial-advertise-peer-urls=http://127.0.0.1:" + restored.peerPort(0));
            Ran ran = new CliRunner().run(command.toArray(String[]::new));
            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(CliRunner.of(restored.startAll()).run("zk", "ls", "/app").out())
                    .contains("late");
        }
    }

    @Test
    void nothingIsReplacedWithoutASnapshotUnlessTheOperatorAgrees() throws IOException {
        Path file = Files.writeString(
                folder.resolve("keys.json"), "{\"header\":{},\"kvs\":[{\"key\":\"b3du\",\"value\":\"MQ==\"}]}");
        Files.createFile(Files.createDirectory(folder.resolve("althing")).resolve("replaced"));
        CliRunner user = CliRunner.of(cluster).with("XDG_STATE_HOME", folder.toString());
        user.run("put", "own", "only here");
        String command = "migrate from etcd " + file + " --replace";

        assertThat(user.run(command.split(" ")).err()).contains("--without-snapshot", "nothing was written");
        assertThat(user.run("get", "own").out()).contains("only here");
        assertThat(user.run((command + " --without-snapshot").split(" ")).out()).contains("wrote 1 items");
    }

    @Test
    void redisKeysMoveInEveryEncoding() throws IOException {
        int port = FreePorts.take(1).getFirst();
        try (var _ = ForeignServer.start(
                        folder,
                        port,
                        "valkey-server",
                        "--port",
                        "" + port,
                        "--bind",
                        "127.0.0.1",
                        "--requirepass",
                        "secret");
                var source = new Jedis("127.0.0.1", port, 60_000);
                var target = new Jedis("127.0.0.1", cluster.protocolPort(0, "redis"), 60_000)) {
            source.auth("secret");
            fill(source);
            source.save();
            Path dump = folder.resolve("dump.rdb");

            refusesDamaged("redis", dump);
            assertThat(partly("redis " + dump)).contains("type stream (1: events)", "above 1 MiB", "wrote 30 items");
            // The server reads its own values here, so this checks the decoding of the file.
            String running = "redis --from 127.0.0.1:" + port;
            assertThat(partly(running + " --compare")).contains("all 30 items");
            assertThat(target.pttl("lock")).isBetween(3_000_000L, 3_600_000L);
            assertThat(target.lrange("list", 0, -1)).isEqualTo(source.lrange("list", 0, -1));
            assertThat(target.zrangeWithScores("zset600", 0, -1)).isEqualTo(source.zrangeWithScores("zset600", 0, -1));

            assertThat(target.smembers("widest")).containsOnly("1", "-5000000000");

            source.incr("counter");
            assertThat(refusal(running)).contains("other content for keys: counter");
            assertThat(partly(running + " --replace")).contains("wrote 1 items");
            assertThat(target.get("counter")).isEqualTo("42");

            source.hset("sessions", Map.of("lasting", "a", "expiring", "b"));
            source.hexpire("sessions", 3_600, "expiring");
            assertThat(partly(running + " --prefix sessions")).contains("fields of hashes that expire (1: ");
            assertThat(target.hgetAll("sessions")).containsOnlyKeys("lasting");

            source.configSet("requirepass", "");
            assertThat(refusal("redis " + dump + " --replace --to 127.0.0.1:" + port))
                    .contains("is not a member of Althing", "nothing was written");
        }
    }

    private static void fill(Jedis redis) {
        List<String> values = List.of(
                "",
                "7",
                "-7",
                "300",
                "-4000",
                "20000",
                "-70000",
                "9000000",
                "5000000000",
                "text",
                "x".repeat(100),
                "y".repeat(5_000),
                "ab".repeat(10_000));
        values.forEach(value -> redis.set("string" + values.indexOf(value), value));
        redis.rpush("list", values.toArray(String[]::new));
        for (int size : new int[] {5, 600}) {
            IntStream.range(0, size).forEach(i -> {
                redis.hset("hash" + size, "field" + i, values.get(i % 10));
                redis.zadd("zset" + size, i == 0 ? Double.NEGATIVE_INFINITY : i / 3.0, "member" + i);
            });
        }
        byte[] noise = new byte[500_000];
        new Random(1).nextBytes(noise);
        redis.set(new byte[] {0, (byte) 0xff}, noise);
        redis.set("huge", "z".repeat(2 << 20));
        redis.set("counter", "41");
        redis.set("lock", "worker");
        redis.pexpire("lock", 3_600_000);
        redis.rpush(
                "long", IntStream.range(0, 9_000).mapToObj(i -> "element" + i).toArray(String[]::new));
        redis.sadd("numbers", "1", "-2");
        redis.sadd("wider", "1", "-70000");
        redis.sadd("widest", "1", "-5000000000");
        redis.sadd("many", IntStream.range(0, 600).mapToObj(i -> "member" + i).toArray(String[]::new));
        redis.sadd("mixed", "7", "text");
        redis.sadd("words", "a", "b");
        redis.xadd("events", StreamEntryID.NEW_ENTRY, Map.of("a", "b"));
        redis.xgroupCreate("events", "readers", new StreamEntryID(), false);
        redis.xreadGroup(
                "readers", "one", new XReadGroupParams(), Map.of("events", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
        redis.select(3);
        redis.set("counter", "3");
        redis.hset("hash", "a", "b");
        redis.select(0);
    }
}
