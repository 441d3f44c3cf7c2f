package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ListChangesRequest;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.PastChange;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who has changed what: writes over several protocols, and reads the history with `ctl`.
@Timeout(120)
@Tag("extended")
class ChangesTest {
    private static TestCluster cluster;
    private static Althing root;

    @BeforeAll
    static void startWithTwoTeams() {
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                .withProtocols("zookeeper", "consul")
                .startAll();
        Waiting.until(() -> cluster.member(0).store().membership().featureLevel() > 1);
        FieldTrace.enableAuthentication(cluster);
        root = FieldTrace.connect(cluster, "root");
        addTeam("shop", "sam");
        addTeam("bank", "bea");
        addUser("rita", "shop:reader");
    }

    private static void addTeam(String team, String user) {
        ctl("root", "team add " + team);
        addUser(user, team + ":admin");
    }

    private static void addUser(String user, String role) {
        root.access().addUser(user, FieldTrace.PASSWORD).await();
        root.access().grantRole(user, role).await();
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    private static CliRunner.Ran run(String user, String command) {
        return CliRunner.of(cluster)
                .with("ALTHING_PASSWORD", FieldTrace.PASSWORD)
                .as(user)
                .run(command.split(" "));
    }

    private static String ctl(String user, String command) {
        var ran = run(user, command);
        assertThat(ran.code()).as("%s: %s", command, ran.err()).isZero();
        return ran.out();
    }

    private static String consulPut(String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "consul") + "/v1/" + path))
                .header("X-Consul-Token", "sam:" + FieldTrace.PASSWORD)
                .PUT(HttpRequest.BodyPublishers.ofString(body));
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    private static ZooKeeper zooKeeper() throws Exception {
        var client = new ZooKeeper("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 30_000, _ -> {});
        client.addAuthInfo("digest", utf8("sam:" + FieldTrace.PASSWORD));
        return client;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Reads a history in pages of one version.
    private static List<PastChange> history(String kind, String name) {
        var request = ListVersionsRequest.newBuilder()
                .setKind(kind)
                .setName(ByteString.copyFromUtf8(name))
                .setLimit(1);
        var all = new ArrayList<PastChange>();
        do {
            var page =
                    root.call(ChangesGrpc.getVersionsMethod(), request.build()).await();
            page.getVersionsList().forEach(version -> all.add(version.getChange()));
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return all;
    }

    private static Stream<String> authors(String kind, String name) {
        return history(kind, name).stream()
                .map(each -> String.join(
                        ",",
                        each.getAction(),
                        each.getUser(),
                        each.getProtocol(),
                        each.getCause().name()));
    }

    private static String revertToFirst(String kind, String name) {
        return "revert " + name + " " + history(kind, name).getLast().getRevision() + " --kind " + kind;
    }

    private static void checkOnlyWritersMayRevert(String revert) {
        assertThat(run("bea", revert).err()).contains("permission");
        assertThat(run("rita", revert).err()).contains("permission");
        ctl("sam", revert);
    }

    @Test
    void aKeyIsRestoredAfterAnOverwriteAndADeletion() {
        ctl("sam", "put shop/size 8");
        ctl("root", "put shop/size 0");
        ctl("sam", "del shop/size");
        checkOnlyWritersMayRevert(revertToFirst("key", "shop/size"));
        assertThat(ctl("sam", "get shop/size")).isEqualTo("8\n");
        assertThat(authors("key", "shop/size"))
                .containsExactly(
                        "created,sam,native,REQUEST",
                        "deleted,sam,etcd,REQUEST",
                        "changed,root,etcd,REQUEST",
                        "created,sam,etcd,REQUEST");
        assertThat(ctl("rita", "log shop/size")).containsPattern("\n\\d{4}-.*  by root via etcd\n    -8\n    \\+0\n");
        long first = history("key", "shop/size").getLast().getRevision();
        var stale = RestoreVersionRequest.newBuilder()
                .setName(ByteString.copyFromUtf8("shop/size"))
                .setRevision(first)
                .setCurrentRevision(first)
                .build();
        assertThatThrownBy(
                        () -> root.call(ChangesGrpc.getRestoreMethod(), stale).await())
                .hasMessageContaining("changed meanwhile");
    }

    @Test
    void theAuthorOfTheCurrentValueOutlastsACompaction() {
        ctl("root", "put shop/old secret");
        ctl("sam", "put shop/old public");
        root.kv().compact(root.kv().put("other", "x").await().revision()).await();
        Waiting.until(cluster.member(0).store()::isCompactionDone);
        assertThat(ctl("sam", "log shop/old")).contains("by sam via etcd").doesNotContain("secret");
        assertThat(run("sam", "changes --kind key").err()).contains("may be missing");
    }

    @Test
    void znodesNameTheirAuthorsAndTheEndOfASession() throws Exception {
        String large = "x".repeat(5_000);
        ZooKeeper client = zooKeeper();
        client.create("/shop/big", utf8(large), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.setACL("/shop/big", ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);
        long ofAcl = history("znode", "/shop/big").getFirst().getRevision();
        client.delete("/shop/big", -1);
        client.create("/shop/alive", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.close();
        checkOnlyWritersMayRevert(revertToFirst("znode", "/shop/big"));
        ctl("sam", "zk set /shop/big small");
        ctl("sam", "revert /shop/big " + ofAcl + " --kind znode");
        assertThat(ctl("sam", "zk get /shop/big")).contains(large);
        assertThat(authors("znode", "/shop/big")).hasSize(6).contains("deleted,sam,zookeeper,REQUEST");
        assertThat(authors("znode", "/shop/alive"))
                .containsExactly("deleted,,zookeeper,LEASE_ENDED", "created,sam,zookeeper,REQUEST");
        assertThat(run("sam", revertToFirst("znode", "/shop/alive")).err()).contains("would never expire");
    }

    @Test
    void theHistoryOfAZnodeObeysItsPastAndPresentAcls() throws Exception {
        ZooKeeper client = zooKeeper();
        var onlyLocal = Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("ip", "127.0.0.1")));
        client.create("/shop/guarded", utf8("secret"), onlyLocal, CreateMode.PERSISTENT);
        client.setData("/shop/guarded", utf8("public"), -1);
        client.setACL("/shop/guarded", ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);
        assertThat(ctl("rita", "log /shop/guarded --kind znode"))
                .contains("public")
                .doesNotContain("secret");
        assertThat(run("sam", revertToFirst("znode", "/shop/guarded")).err()).contains("has no value");
        client.setACL("/shop/guarded", onlyLocal, -1);
        client.close();
        assertThat(run("rita", "log /shop/guarded --kind znode").out()).isEmpty();
        assertThat(ctl("rita", "changes")).doesNotContain("guarded");
    }

    @Test
    void consulKeysNameTheirAuthorsAndTheEndOfASession() throws Exception {
        consulPut("kv/shop/lock?flags=7", "free");
        consulPut("catalog/register", "{\"Node\":\"shop-a\",\"Address\":\"10.0.0.1\"}");
        String session = consulPut(
                        "session/create",
                        "{\"Behavior\":\"delete\",\"Node\":\"shop-a\",\"Checks\":[],\"NodeChecks\":[]}")
                .split("\"", -1)[3];
        consulPut("kv/shop/lock?acquire=" + session, "held");
        consulPut("session/destroy/" + session, "");
        assertThat(authors("consul-key", "shop/lock"))
                .containsExactly(
                        "deleted,sam,consul,LEASE_ENDED", "changed,sam,consul,REQUEST", "created,sam,consul,REQUEST");
        checkOnlyWritersMayRevert(revertToFirst("consul-key", "shop/lock"));
        assertThat(ctl("sam", "consul get shop/lock -o json")).contains("free").containsPattern("flags\":\"?7");
    }

    @Test
    void anInstanceIsRestoredAlsoAfterItsRemoval() throws Exception {
        String body = "{\"Name\":\"shop-web\",\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"},\"Port\":";
        consulPut("agent/service/register", body + "80}");
        consulPut("agent/service/register", body + "81}");
        String revert = revertToFirst("service", "shop-web") + " --instance "
                + history("service", "shop-web").getFirst().getInstance();
        checkOnlyWritersMayRevert(revert);
        consulPut("agent/service/deregister/shop-web", "");
        assertThat(ctl("rita", "log shop-web --kind service")).contains("-port: 81\n    +port: 80");
        assertThat(authors("service", "shop-web"))
                .as("the end of the check's timer is no cause")
                .startsWith("deleted,sam,consul,REQUEST")
                .endsWith("created,sam,consul,REQUEST");
        assertThat(run("rita", revert).code()).isNotZero();
        ctl("sam", revert.replaceFirst(" --kind .*", ""));
        var registry = new RegistryView(cluster.member(0).store().keys(RegistryModule.NUMBER));
        var instance = registry.instances("shop-web").getFirst().value().definition();
        assertThat(instance.port()).isEqualTo(80);
        assertThat(registry.checks(instance.id()))
                .singleElement()
                .satisfies(
                        check -> assertThat(check.value().definition().kind()).isEqualTo(CheckKind.TTL));
    }

    @Test
    void aRemovedInstanceReturnsWithItsNode() throws Exception {
        ctl("sam", "services register shop-lone 10.0.0.5:80 --id shop-lone1");
        ctl("sam", "services deregister shop-lone shop-lone1 --yes");
        consulPut("catalog/register", """
                {"Node":"shop-far","Address":"10.0.0.7","Service":{"Service":"shop-old","Port":90},
                 "Check":{"Name":"shop-disk","Status":"warning"}}""");
        consulPut("catalog/deregister", "{\"Node\":\"shop-far\"}");
        for (String service : List.of("shop-lone", "shop-old")) {
            ctl(
                    "sam",
                    "revert " + service + " "
                            + history("service", service).get(1).getRevision());
        }
        var registry = new RegistryView(cluster.member(0).store().keys(RegistryModule.NUMBER));
        assertThat(Stream.of("shop-lone", "shop-old")
                        .map(each -> registry.instances(each).getFirst().value()))
                .extracting(each -> each.host() + " " + each.health())
                .containsExactly("10.0.0.5 PASSING", "10.0.0.7 WARNING");
    }

    @Test
    void aHistoryIsFoundWithoutItsKindAndChangesByAPartOfTheirName() {
        ctl("sam", "zk create /shop/found first");
        ctl("sam", "zk set /shop/found second");
        ctl("sam", "consul put shop/found of-consul");
        ctl("sam", "services register shop-found 10.0.0.5:80 --id shop-found1");
        assertThat(ctl("rita", "log /shop/found")).contains("-first\n    +second");
        assertThat(ctl("rita", "log shop/found")).contains("of-consul");
        assertThat(ctl("rita", "log shop-found")).contains("port: 80");
        ctl(
                "sam",
                "revert /shop/found "
                        + history("znode", "/shop/found").getLast().getRevision());
        assertThat(ctl("sam", "zk get /shop/found")).contains("first");

        ctl("sam", "put shop/found of-etcd");
        var both = run("rita", "log shop/found");
        assertThat(both.out()).contains("of-etcd").doesNotContain("of-consul");
        assertThat(both.err()).contains("--kind consul-key");
        ctl("sam", "topic create shop-mails");
        assertThat(run("sam", "log shop-mails").err()).contains("is of the kind topic");
        assertThat(run("bea", "log /shop/found").err()).contains("permission denied");

        ctl("sam", "put shop/other value");
        assertThat(ctl("rita", "changes --name FOUND -o json").lines())
                .allMatch(line -> line.contains("found"))
                .filteredOn(line -> !line.contains("cluster"))
                .hasSize(6);
    }

    private static List<String> changeEverything(String team, String user, Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("a.properties"), "a=1");
        ctl(user, "put " + team + "/k v");
        ctl(user, "zk create /" + team + "/z v");
        ctl(user, "consul put " + team + "/c v");
        ctl(user, "services register " + team + "-s 10.0.0.5:80 --id " + team + "-1");
        ctl(user, "config publish --app app --env " + team + " " + file + " --reason " + team + "-why");
        addUser(team + "-user", team + ":reader");
        return Stream.of("/k", "/z", "/c", "-s", "-why", "-user")
                .map(team::concat)
                .toList();
    }

    private static List<PastChange> recent(int pageSize) {
        var request = ListChangesRequest.newBuilder().setLimit(pageSize).setTeam("bank");
        var all = new ArrayList<PastChange>();
        do {
            var page = root.call(ChangesGrpc.getListMethod(), request.build()).await();
            all.addAll(page.getChangesList());
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return all;
    }

    @Test
    void eachTeamSeesItsOwnRecentChangesOfAllFeatures(@TempDir Path folder) throws Exception {
        List<String> shop = changeEverything("shop", "sam", folder);
        List<String> bank = changeEverything("bank", "bea", folder);
        assertThat(ctl("root", "changes")).contains(shop).contains(bank);
        assertThat(ctl("rita", "changes")).contains(shop).doesNotContain("bank", "bea");
        assertThat(ctl("root", "changes --team bank")).contains(bank).doesNotContain("shop");
        assertThat(ctl("rita", "changes --team bank")).isEmpty();
        assertThat(ctl("root", "changes --by bea --kind znode -o json").lines())
                .singleElement()
                .asString()
                .contains("/bank/z");
        assertThat(recent(1)).hasSizeGreaterThan(5).isEqualTo(recent(1_000));
        var lastInstant = ListChangesRequest.newBuilder().setPeriodMillis(1).build();
        Waiting.until(() ->
                root.call(ChangesGrpc.getListMethod(), lastInstant).await().getChangesCount() == 0);
    }

    @Test
    void aNewTeamDoesNotSeeTheHistoryOfADeletedTeamWithItsName() {
        addTeam("lab", "old");
        ctl("old", "consul put lab/formula secret");
        ctl("old", "consul delete lab/formula");
        ctl("root", "team delete lab --yes");
        addTeam("lab", "new");
        assertThat(ctl("root", "log lab/formula --kind consul-key")).contains("secret");
        assertThat(run("new", "log lab/formula --kind consul-key").out()).isEmpty();
        assertThat(ctl("new", "changes")).doesNotContain("formula", "old");
        assertThat(ctl("new", "audit")).contains("team.add").doesNotContain("old", "team.delete");
    }

    @Test
    void theAuthorAndTheChangeOfLeaderOutlastTheOldLeader() {
        try (var three = TestCluster.start(3)) {
            int leader = three.leader();
            Waiting.until(() -> three.member(leader).store().membership().featureLevel() > 1);
            assertThat(new CliRunner()
                            .with("ALTHING_ENDPOINTS", three.url(leader))
                            .run("put", "k", "v")
                            .code())
                    .isZero();
            three.stop(leader);
            var ctl = new CliRunner().with("ALTHING_ENDPOINTS", three.url((leader + 1) % 3));
            Waiting.until(() -> ctl.run("changes").out().matches("(?s)(?=.*leader.elected).*via etcd.*"));
        }
    }
}
