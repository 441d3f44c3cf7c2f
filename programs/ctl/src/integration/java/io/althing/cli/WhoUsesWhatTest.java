package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.NameUse;
import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.client.admin.Znode;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Put;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The views of who uses what, with the SDK as the client. A member records a request before it
/// responds, so the tests need to wait only for streams.
@Timeout(120)
@Tag("extended")
class WhoUsesWhatTest {
    private static final String PASSWORD = "a-password";

    private static Althing connect(TestCluster cluster, int member, String application) {
        return Althing.connect(
                List.of(cluster.url(member)), AlthingOptions.defaults().application(application));
    }

    private static ActivityUseResponse use(Althing althing, String kind, String name) {
        var request = ActivityUseRequest.newBuilder().setKind(kind).setName(ByteString.copyFromUtf8(name));
        return althing.call(ActivityGrpc.getUseMethod(), request.build()).await();
    }

    /// On a busy machine, a member can miss the timeout of a view.
    private static ActivityUseResponse completeUse(Althing althing) {
        var last = new AtomicReference<ActivityUseResponse>();
        Waiting.until(() -> {
            last.set(use(althing, "key", "hot"));
            return last.get().getCoverage().getIsComplete();
        });
        return last.get();
    }

    private static String out(CliRunner ctl, String command) {
        Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(command + ": " + ran.err()).isZero();
        return ran.out();
    }

    @Test
    void aViewHasTheClientsOfAllMembersAndSaysWhatIsMissing() {
        try (TestCluster cluster = TestCluster.start(3)) {
            int away = (cluster.leader() + 1) % 3;
            int asked = (away + 1) % 3;
            var ctl = new CliRunner().with("ALTHING_ENDPOINTS", cluster.url(asked));
            try (Althing operator = connect(cluster, asked, "operator")) {
                // A member is listed with its name only when it has announced itself.
                Waiting.until(() -> cluster.member(asked).members().stream()
                                .noneMatch(each -> each.name().isEmpty())
                        && use(operator, "key", "hot").getCoverage().getIsComplete());
                for (int member = 0; member < 3; member++) {
                    try (Althing orders = connect(cluster, member, "orders")) {
                        orders.kv().put("hot", "1").await();
                        orders.kv().get("hot").await();
                    }
                }
                // The SDK repeats a request that a change of leader has interrupted.
                assertThat(completeUse(operator).getUsesList())
                        .allMatch(each -> each.getRequests() >= 3)
                        .extracting(NameUse::getType)
                        .containsExactlyInAnyOrder(NameUse.Type.READ, NameUse.Type.WRITE);
                Waiting.until(
                        () -> ctl.run("use", "key", "cold").out().startsWith("no client has used it; the record"));

                String name = cluster.member(away).status().name();
                cluster.stop(away);
                Ran partial = ctl.run("use", "key", "cold");
                assertThat(partial.code()).isEqualTo(3);
                assertThat(partial.out()).startsWith("no use is known");
                assertThat(partial.err()).contains("incomplete: the clients of " + name + " are missing");
                assertThat(ctl.run("top", "--once", "--hot").code()).isEqualTo(3);

                long before = use(operator, "key", "hot").getCoverage().getNowMillis();
                cluster.restart(away);
                ActivityCoverage coverage = completeUse(operator).getCoverage();
                assertThat(coverage.getSinceReason()).isEqualTo("the member " + name + " started");
                assertThat(coverage.getSinceMillis()).isGreaterThanOrEqualTo(before);
            }
        }
    }

    @Test
    void theViewsShowAnApplicationAndEachDeletionWarns() {
        try (TestCluster cluster = TestCluster.start(1);
                Althing orders = connect(cluster, 0, "\u8ba2\u5355 orders")) {
            CliRunner ctl = CliRunner.of(cluster);
            play(orders);
            Waiting.until(() -> use(orders, "service", "billing").getUsesList().stream()
                    .anyMatch(each -> each.getType() == NameUse.Type.FOLLOW && each.getOpen() == 1));

            assertThat(out(ctl, "map").replaceAll(" +", " "))
                    .startsWith("\u8ba2\u5355 orders (etcd, native; from 127.0.0.1)")
                    .contains(
                            "config default/orders/default/default/app.properties read",
                            "key carts/… write",
                            "key token:3f9a1c[...] read",
                            "lock nightly hold",
                            "service billing follow now",
                            "service billing hold",
                            "topic paid write")
                    .doesNotContain("althing-ctl", "\\x00");
            assertThat(out(ctl, "load --limit 200").replaceAll(" +", " "))
                    .containsPattern("key flag 40 1 \u8ba2\u5355 orders \\(etcd, 127.0.0.1\\)")
                    .contains("althing-java");
            assertThat(out(ctl, "use lock nightly")).contains("Its lock now:", "holds");
            assertThat(out(ctl, "use lock recipe"))
                    .containsPattern("hold +recipe ")
                    .contains("Its lock now:");
            assertThat(ctl.run("use", "redis-key", "flag").err()).contains("but the key of this name is used");
            assertThat(ctl.run("use", "znode", "/app/").code()).isEqualTo(2);
            assertThat(ctl.run("load", "--protocol", "redsi").err()).contains("must be one of");
            assertThat(out(ctl, "use config orders/app.properties")).containsPattern("read .* orders .* native");
            assertThat(out(ctl, "space --kind key -o json"))
                    .contains("{\"name\":\"carts/\",\"prefix\":true,\"bytes\":" + 30 * (9 + 100) + ",\"count\":30}")
                    .contains("\"sampled\":false");
            assertThat(out(ctl, "space").replaceAll(" +", " ")).containsPattern("consul-key web/\\* .* 1\n");
            assertThat(out(ctl, "space /app/ --kind znode").replaceAll(" +", " "))
                    .contains("znode /app/big 100 kB");

            for (String command : List.of(
                    "del flag",
                    "del carts/ --prefix --yes",
                    "consul delete web/a",
                    "zk rm /app/big",
                    "zk rmr /app --yes",
                    "topic delete paid --yes",
                    "config remove --app orders -n app.properties --yes",
                    "services deregister billing b1 --yes")) {
                Ran deleted = ctl.run(command.split(" "));
                assertThat(deleted.code()).as(command + ": " + deleted.err()).isZero();
                assertThat(deleted.err())
                        .as(command)
                        .contains("was used in the last 24 hours", "by \u8ba2\u5355 orders (");
            }
            out(ctl, "put own 1");
            assertThat(ctl.run("del", "own").err())
                    .as("ctl's own use is no reason to warn")
                    .isEmpty();
        }
    }

    @Test
    void revokingALeaseWarnsAboutItsKeys() {
        try (TestCluster cluster = TestCluster.start(1);
                Althing orders = connect(cluster, 0, "orders")) {
            long lease = orders.leases().grant(Duration.ofHours(1)).await().id();
            orders.kv().put(Put.of("owner", "a").withLease(lease)).await();

            Ran revoked = CliRunner.of(cluster).run("lease", "revoke", Long.toHexString(lease));

            assertThat(revoked.code()).as(revoked.err()).isZero();
            assertThat(revoked.err().lines().toList())
                    .startsWith("althing: warning: the key owner was used in the last 24 hours:")
                    .anyMatch(line -> line.matches("althing:   write owner, .+ ago, by orders \\(.+\\)"));
        }
    }

    @Test
    void aDeletionAfterARestartSaysThatTheRecordIsShort() {
        try (TestCluster cluster = TestCluster.start(1)) {
            CliRunner ctl = CliRunner.of(cluster);
            out(ctl, "put before 1");
            out(ctl, "put after 1");
            assertThat(ctl.run("del", "before").err())
                    .as("the record of a new cluster lacks nothing")
                    .isEmpty();

            cluster.stop(0);
            cluster.startAll();
            Ran deleted = CliRunner.of(cluster).run("del", "after");

            assertThat(deleted.code()).as(deleted.err()).isZero();
            assertThat(deleted.err())
                    .contains("warning: the check for recent use covers less than 24 hours: the record begins ")
                    .contains(" ago, when the member "
                            + cluster.member(0).status().name() + " started");
        }
    }

    private static void play(Althing orders) {
        orders.kv().put("flag", "on").await();
        for (int i = 0; i < 40; i++) {
            orders.kv().get("flag").await();
        }
        for (int i = 100; i < 130; i++) {
            orders.kv().put("carts/" + i, "x".repeat(100)).await();
        }
        orders.kv().get("token:3f9a1c0e-77aa-4b1d-9c3e-5d2f8a6b0c41").await();
        long lease = orders.leases().grant(Duration.ofHours(1)).await().id();
        orders.kv()
                .put(Put.of("recipe/" + Long.toHexString(lease), "").withLease(lease))
                .await();
        orders.consulKeys().put("web/a", Bytes.of("1"), 0, -1).await();
        create(orders, "/app", 1);
        create(orders, "/app/big", 100_000);
        var config = ConfigName.of("orders", "app.properties");
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, "a=1");
        orders.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(config, file, 0)), "first")
                .await();
        orders.configs().read(config).await();
        orders.messagingAdmin().create(TopicSettings.of("paid")).await();
        orders.topic("paid").publish(NewMessage.of("1")).await();
        // Closing the client ends these three.
        var _ = orders.locks().lock("nightly").acquire().await();
        var _ = orders.services()
                .register(InstanceOptions.of("billing", "10.0.0.1", 80).id("b1"));
        var _ = orders.services().subscribe("billing");
        Waiting.until(() -> !orders.services().instances("billing").await().isEmpty());
    }

    private static void create(Althing althing, String path, int bytes) {
        var data = Optional.of(Bytes.of(new byte[bytes]));
        althing.znodes()
                .create(path, data, Znode.Kind.PERSISTENT, Duration.ZERO, false)
                .await();
    }

    @Test
    void aTeamSeesOnlyItsOwnClientsAndNames() {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4").enableAuthentication(PASSWORD)) {
            CliRunner root =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("root");
            for (String team : List.of("shop", "bank")) {
                out(root, "team add " + team);
                out(root, "user add " + team + "-app:" + PASSWORD);
                out(root, "user grant-role " + team + "-app " + team + ":writer");
            }
            try (Althing shop = logIn(cluster, "shop-app", "orders");
                    Althing bank = logIn(cluster, "bank-app", "ledger");
                    Althing auditor = logIn(cluster, "root", "auditor")) {
                shop.kv().put("shop/token-17", "1").await();
                bank.kv().put("bank/token-42", "1").await();
                assertThatThrownBy(() -> bank.kv().get("shop/token-17").await())
                        .isInstanceOf(AccessDeniedException.class);
                assertThatThrownBy(() -> use(bank, "key", "shop/token-17")).isInstanceOf(AccessDeniedException.class);
                assertThat(use(auditor, "key", "shop/token-17").getUsesList())
                        .as("a refused read is no use")
                        .extracting(each -> each.getClient().getApplication())
                        .containsExactly("orders");

                auditor.kv().get("shop/token-17").await();
                assertThat(use(shop, "key", "shop/token-17").getUsesList())
                        .extracting(each -> each.getClient().getIsHidden() + " "
                                + each.getClient().getUser())
                        .containsExactlyInAnyOrder("false shop-app", "true ");
            }
            CliRunner shop =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("shop-app");
            for (String view :
                    List.of("load --limit 200", "map", "space shop/", "use key shop/ --prefix", "top --once --hot")) {
                assertThat(out(shop, view))
                        .as(view)
                        .contains("shop/token-17")
                        .doesNotContain("bank", "ledger", "auditor");
            }
            assertThat(out(shop, "space")).doesNotContain("bank");
            assertThat(shop.run("load", "--team", "bank").err())
                    .contains("there is no such team")
                    .isEqualTo(root.run("load", "--team", "nosuch").err());
            assertThat(out(root, "load --team bank"))
                    .contains("PERMISSION_DENIED", "ledger (user bank-app")
                    .doesNotContain("orders");
        }
    }

    @Test
    void useSaysWhenPermissionsLimitItsAnswer() {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4").enableAuthentication(PASSWORD)) {
            CliRunner root =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("root");
            out(root, "team add shop");
            for (String role : List.of("writer", "reader")) {
                out(root, "user add " + role + ":" + PASSWORD);
                out(root, "user grant-role " + role + " shop:" + role);
            }
            out(root, "put bank/token-42 1");
            out(root, "put shop/flag 1");
            CliRunner writer =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("writer");
            CliRunner reader =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("reader");
            String note = "only the names that you may read or write";

            // A used and an unused prefix get the same answer, which reveals nothing.
            for (String name : List.of("key bank/", "key b", "key unused/", "lock bank/")) {
                Ran ran = writer.run(("use " + name + " --prefix").split(" "));
                assertThat(ran.out()).as(name).startsWith("no use is visible to you; the record");
                assertThat(ran.err()).as(name).contains(note).hasLineCount(1);
            }
            assertThat(out(writer, "use key bank/ --prefix -o json")).contains("\"restricted\":true");
            Ran partial = writer.run("use", "key", "", "--prefix");
            assertThat(partial.out()).contains("shop/flag").doesNotContain("bank");
            assertThat(partial.err()).contains(note);
            assertThat(out(reader, "use key shop/flag"))
                    .as("a reader does not see root's write")
                    .startsWith("no use is visible to you");

            assertThat(out(writer, "use key shop/unused")).startsWith("no client has used it");
            assertThat(out(root, "use key unused/ --prefix")).startsWith("no client has used it");
            for (String kind : List.of("redis-key", "redis-channel", "service")) {
                Ran ran = root.run("use", kind, "unused");
                assertThat(ran.out())
                        .as("some uses of a %s are not recorded", kind)
                        .startsWith("no use is recorded");
                assertThat(ran.err()).as(kind).contains("the record leaves out");
            }

            assertThat(writer.run("del", "shop/unused/", "--prefix", "--yes").err())
                    .contains("your permissions can hide");
            assertThat(writer.run("del", "shop/unused").err()).doesNotContain("warning");
        }
    }

    private static Althing logIn(TestCluster cluster, String user, String application) {
        return cluster.connect(AlthingOptions.defaults().login(user, PASSWORD).application(application));
    }
}
