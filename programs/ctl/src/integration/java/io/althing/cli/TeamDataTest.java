package io.althing.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.limits.Teams;
import io.althing.client.transaction.TransactionOptions;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModule;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two teams have data in every feature. One is restored, exported and deleted, and no row of the
/// other is written.
@Timeout(600)
@Tag("thorough")
class TeamDataTest {
    private static final String LARGE = "x".repeat(3_000);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private @TempDir Path folder;
    private TestCluster cluster;
    private CliRunner root;
    private String keys;

    @BeforeEach
    void start() throws IOException {
        Path file = Files.writeString(folder.resolve("keys"), "2020-01-01 " + "A".repeat(43) + "=");
        keys = "--secret-keys=file:"
                + Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", keys, "--kubernetes-controllers=none")
                .withFlags("--backup-to=" + folder.resolve("backup"), "--backup-interval=100ms")
                .withProtocols("redis", "kubernetes")
                .startAll();
        ok(CliRunner.of(cluster), "shards add first 127.0.0.1:" + cluster.clientPort(0));
        ok(CliRunner.of(cluster), "shards move first --all");
        cluster.enableAuthentication("secret");
        root = as("root");
        for (String team : List.of("shop", "bank")) {
            ok(root, "team add " + team);
            ok(root, "user add " + team + "-app:secret");
            ok(root, "user grant-role " + team + "-app " + team + ":admin");
            ok(root, "role grant-permission " + team + ":admin readwrite shards/transactions");
        }
    }

    @AfterEach
    void stop() {
        http.close();
        cluster.close();
    }

    private CliRunner as(String user) {
        return CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as(user);
    }

    private Althing connect(String user) {
        return cluster.connect(AlthingOptions.defaults().login(user, "secret"));
    }

    private static String ok(CliRunner ctl, String command) {
        Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(command + ": " + ran.err()).isZero();
        return ran.out();
    }

    private static String refused(CliRunner ctl, String command) {
        Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(command + ": " + ran.out()).isNotZero();
        return ran.err();
    }

    private String redis(String team, String... commands) throws IOException {
        try (var socket = new Socket("127.0.0.1", cluster.protocolPort(0, "redis"))) {
            String all = "AUTH " + team + "-app secret\r\n" + String.join("\r\n", commands) + "\r\nQUIT\r\n";
            socket.getOutputStream().write(all.replace("TEAM", team).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private HttpResponse<String> secrets(String team, String method, String path, String body) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes")
                        + "/api/v1/namespaces/" + team + "/secrets" + path))
                .header("Authorization", "Bearer " + team + "-app:secret")
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /// Adds an item with this name to every feature, and overwrites the item `main`.
    private void write(String team, String name, int serial) throws IOException {
        CliRunner ctl = as(team + "-app");
        Path config = Files.writeString(
                folder.resolve("app.properties"), "password={althing-encrypt}" + name + "{/althing-encrypt}\n");
        Path state = Files.writeString(
                folder.resolve("state"),
                "{\"version\":4,\"lineage\":\"l\",\"serial\":" + serial + ",\"outputs\":{\"o\":{\"value\":\"" + name
                        + "\",\"type\":\"string\"}},\"resources\":[]}");
        boolean isFirst = serial == 1;
        for (String command : List.of(
                "put TEAM/main NAME",
                "put TEAM/NAME 1",
                "shards put TEAM/main NAME TEAM/NAME 1",
                "consul put TEAM/main NAME",
                "consul put TEAM/NAME 1",
                "zk " + (isFirst ? "create" : "set") + " /TEAM/main NAME" + LARGE,
                "zk create /TEAM/NAME 1",
                "zk create /TEAM/NAME/child 1",
                "config publish --app main --env TEAM " + config,
                "config publish --app NAME --env TEAM " + config,
                "services register TEAM-web 10.0.0." + serial + ":80 --id TEAM-NAME --tag NAME",
                "topic create TEAM-NAME --queues 1",
                "topic publish TEAM-old NAME-message",
                "group create TEAM-NAME",
                "group seek TEAM-old TEAM-old --to last --yes",
                "state push TEAM/main " + state,
                "state push TEAM/NAME " + state,
                "id segment TEAM/ids")) {
            ok(ctl, command.replace("TEAM", team).replace("NAME", name));
        }
        assertThat(redis(
                        team,
                        "SET TEAM:main " + name,
                        "HSETEX TEAM:fields EXAT 4000000000 FIELDS 1 " + name + " 1",
                        "HSETEX TEAM:fields EX 86400 FIELDS 1 brief 1",
                        "SETRANGE TEAM:bits 5000 " + name,
                        "CONFIG SET notify-keyspace-events Ex",
                        "HSET TEAM:hash " + name + " 1",
                        "RPUSH TEAM:list " + name,
                        "ZADD TEAM:" + name + " 1 a",
                        "SADD TEAM:set " + name))
                .doesNotContain("\n-");
        String data = "\"stringData\":{\"" + name + "\":\"1\"}}";
        assertThat(secrets(team, "POST", "", "{\"metadata\":{\"name\":\"" + name + "\"}," + data)
                        .statusCode())
                .isEqualTo(201);
        assertThat(secrets(team, "PATCH", "/old", "{" + data).statusCode()).isEqualTo(200);
        try (Althing althing = connect(team + "-app");
                var open =
                        althing.transactions().with(TransactionOptions.of(team)).tcc(team + "-" + name)) {
            open.commit();
        }
    }

    /// Returns what the clients of the team `shop` read in each feature.
    private List<String> read() throws IOException {
        CliRunner ctl = as("shop-app");
        // Leave out the revisions, which grow.
        List<String> seen =
                new ArrayList<>(List.of(ok(ctl, "get shop/ --prefix").replaceAll(" +\\d+ +", " ")));
        for (String command : List.of(
                "shards get shop/ --prefix",
                "consul get shop/main",
                "zk get /shop/main",
                "zk get /shop/old/child",
                "config get --app main --env shop",
                "services list",
                "topic read shop-old",
                "state pull shop/main")) {
            seen.add(ok(ctl, command).replace(LARGE, " and more"));
        }
        seen.add(ok(ctl, "zk ls /shop").replaceAll("(?m) .*$", ""));
        seen.add(redis(
                "shop",
                "GET TEAM:main",
                "HKEYS TEAM:fields",
                "HEXPIRETIME TEAM:fields FIELDS 2 old new",
                "GETRANGE TEAM:bits 5000 -1",
                "CONFIG GET notify-keyspace-events",
                "HGETALL TEAM:hash",
                "LRANGE TEAM:list 0 -1",
                "SMEMBERS TEAM:set",
                "ZRANGE TEAM:old 0 -1",
                "EXISTS TEAM:later"));
        seen.add(secrets("shop", "GET", "", "").body().replaceAll("\"resourceVersion\":\"\\d+\"", ""));
        return seen;
    }

    /// Checks the invariants of all features, and returns the team's rows with their revisions.
    private List<String> rows(String team) {
        StoreView store = cluster.member(0).store();
        List<String> rows = new ArrayList<>();
        store.rangeWithoutValues(KeyRange.prefix(Bytes.utf8(team + "/")))
                .pairs()
                .forEach(pair -> rows.add("etcd/" + pair));
        for (Feature feature : Features.installed()) {
            for (StateMachineModule machine : feature.stateMachines()) {
                rows.addAll(store.read(machine.number(), view -> {
                    machine.checkInvariants(view);
                    List<String> found = new ArrayList<>();
                    for (Table<?, ?> table : ((TypedStateMachine<?>) machine).tables()) {
                        feature.teamRows(machine)
                                .scan(table, view, feature.teamNames(), new Team(team))
                                .forEach(row -> found.add(feature.name() + "/" + row + " at " + row.modRevision()));
                    }
                    return found;
                }));
            }
        }
        return rows;
    }

    private long storedBytes(String team) {
        return cluster.member(0).store().account(User.account(team + ":team")).storedBytes;
    }

    @Test
    void oneTeamIsRestoredExportedAndDeletedWhileTheOtherStaysAsItIs() throws IOException {
        write("shop", "old", 1);
        write("bank", "old", 1);
        CliRunner shop = as("shop-app");
        List<String> before = read();
        ok(shop, "put shop/leased 1 --lease " + ok(shop, "lease grant 3600").strip());
        long moment = cluster.member(0).store().revision();
        ok(shop, "del shop/leased");
        write("shop", "later", 2);
        write("bank", "later", 2);
        assertThat(read()).doesNotContainAnyElementsOf(List.of(before.getFirst(), before.getLast()));
        for (String command :
                List.of("del shop/old", "zk rmr /shop/old --yes", "services deregister shop-web shop-old --yes")) {
            ok(shop, command);
        }
        List<String> bank = rows("bank");
        for (Feature feature : Features.installed()) {
            assertThat(feature.name().equals("tasks")
                            || bank.stream().anyMatch(row -> row.startsWith(feature.name() + "/")))
                    .as(feature.name() + " has rows")
                    .isTrue();
        }
        long applied = cluster.member(0).store().applied().index();
        Polling.await("the log is archived", () -> cluster.metric(0, "althing_backup_archived_index") >= applied);

        checkFreeze(shop);
        String restored = ok(
                root,
                "team restore shop --yes --from " + folder.resolve("backup") + " --revision " + moment + " " + keys);

        assertThat(restored).contains("etcd: the row belonged to a session", "the counter is higher now");
        assertThat(read()).containsExactlyElementsOf(before);
        assertThat(ok(shop, "state list")).doesNotContain("later");
        assertThat(ok(shop, "topic list")).doesNotContain("later");
        assertThat(ok(shop, "config list --env shop")).doesNotContain("later");
        assertThat(ok(shop, "zk stat /shop/main -o json")).contains("\"version\":2");
        assertThat(ok(shop, "state show shop/main -o json")).contains("\"version\":3", "\"encrypted\":true");
        assertThat(rows("bank")).isEqualTo(bank);

        checkExportAndDeletion(before);
        assertThat(rows("bank")).isEqualTo(bank);
        ok(shop, "topic publish shop-old next");
        assertThat(ok(shop, "topic read shop-old --queue 0 --offset 2")).contains("next");
    }

    /// Leaves the team frozen, as a restore does that has crashed.
    private void checkFreeze(CliRunner shop) throws IOException {
        try (Althing althing = connect("root")) {
            Teams teams = althing.teams();
            var foreign = List.of(new Teams.DataRow(ByteString.copyFromUtf8("bank/main"), null));
            assertThatThrownBy(() ->
                            teams.writeData("shop", "etcd", foreign, false).await())
                    .hasMessageContaining("not frozen");
            ok(root, "role add shop:frozen");
            assertThatThrownBy(() ->
                            teams.writeData("shop", "etcd", foreign, false).await())
                    .hasMessageContaining("not the team's");
            assertThatThrownBy(() -> teams.writeData("shop", "consul/entries", foreign, false)
                            .await())
                    .hasMessageContaining("malformed");
            for (int part = 0, parts = 1; part < parts; part++) {
                Teams.DataPage page =
                        teams.readData("bank", part, ByteString.EMPTY).await();
                parts = page.parts();
                if (!page.part().equals("etcd") && !page.rows().isEmpty()) {
                    assertThat(teams.writeData("shop", page.part(), page.rows(), true)
                                    .await()
                                    .left()
                                    .keySet())
                            .as(page.part())
                            .singleElement()
                            .asString()
                            .contains("not the team's");
                }
            }
        }
        for (String command : List.of(
                "put shop/main x", "consul put shop/main x", "zk set /shop/main x", "topic publish shop-old x")) {
            refused(shop, command);
        }
        assertThat(redis("shop", "SET TEAM:main x")).contains("\n-");
        assertThat(secrets("shop", "DELETE", "/old", "").statusCode()).isEqualTo(403);
        refused(shop, "role delete shop:frozen");
        refused(shop, "team delete-data shop --yes");
        assertThat(redis("bank", "DEL TEAM:missing")).doesNotContain("\n-");
        assertThat(ok(shop, "team show shop -o json")).contains("\"isFrozen\":true");
    }

    private void checkExportAndDeletion(List<String> expected) throws IOException {
        Path file = folder.resolve("shop.export");
        Path plain = folder.resolve("plain.export");
        ok(root, "team export shop " + file + " " + keys);
        ok(root, "team export shop " + plain);
        long stored = storedBytes("shop");

        ok(root, "team delete-data shop --yes");
        Polling.await(
                "the deleted topics are purged",
                () -> rows("shop").stream().noneMatch(row -> row.startsWith("messaging/")));
        assertThat(rows("shop"))
                .allMatch(row -> row.matches("(zookeeper/(nodes .*name=shop]|child counts /shop )"
                        + "|kubernetes/(deletions|.*namespaces)|keys/).*"));
        assertThat(storedBytes("shop")).isLessThan(stored / 2);

        // A script that exports and deletes may run twice. The restore below needs the first export.
        assertThat(refused(root, "team export shop " + file + " " + keys)).contains("may be the last copy");
        assertThat(ok(root, "team show shop -o json")).contains("\"isFrozen\":false");

        assertThat(refused(root, "team restore bank --yes --file " + plain)).contains("export of the team shop");
        byte[] whole = Files.readAllBytes(plain);
        Files.write(plain, Arrays.copyOf(whole, whole.length - 4));
        assertThat(refused(root, "team restore shop --yes --file " + plain)).contains("damaged");
        ok(root, "team restore shop --yes --file " + file + " " + keys);
        assertThat(read()).containsExactlyElementsOf(expected);
        // Timers and the old versions of sharded keys count too, until they end.
        assertThat(storedBytes("shop")).isBetween(stored * 3 / 4, stored * 4 / 3);
        assertThat(ok(root, "team restore shop --yes --file " + file + " " + keys))
                .contains(": 0 changes");
    }
}
