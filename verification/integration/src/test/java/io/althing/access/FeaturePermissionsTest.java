package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.kv.Keys;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A permission for one feature reaches no name of another. The features come from the server, and
/// real requests decide what a permission reaches.
@Timeout(180)
@Tag("extended")
class FeaturePermissionsTest {
    private static final Pattern DENIED = Pattern.compile("PERMISSION_DENIED|NOPERM|(?i:permission denied|forbidden)");
    private static final String ROLE = Client.WITHOUT_RIGHTS.role();

    /// A request that needs a permission for `name` in `feature`.
    private record Probe(String feature, String name, String protocol, String request) {}

    private static final List<Probe> PREFIXED = Stream.of("""
                    cluster althing/audit/ native Audit/List {}
                    cluster althing/crashes/a etcd KV/Put {key:<althing/crashes/a>}
                    cluster althing/crashes/a etcd KV/Range {key:<althing/crashes/a>}
                    config config/default/a/default/default/b native Configs/Get {namespace:{application:a,name:b}}
                    config apollo-access-key/a/b/c etcd KV/Range {key:<apollo-access-key/a/b/c>}
                    consul key/a consul PUT /v1/kv/a a
                    consul key/a native ConsulKeys/Get {key:a}
                    consul agent/m0 consul GET /v1/agent/self
                    consul session/m0 consul PUT /v1/session/create {}
                    kubernetes kubernetes/a/configmaps/ kubernetes GET /api/v1/namespaces/a/configmaps
                    messaging topic-settings/a native Messaging/SaveTopic {topic:{name:a,queues:1}}
                    redis redis/keys/a redis SET a a
                    redis redis/keys/a native RedisKeys/Get {name:<a>}
                    registry service/a native Services/ListInstances {service:a}
                    registry service/a native Services/Register {instance:{id:{name:a},service:a,host:"10.0.0.7"}}
                    shards shards/keys/a native KeyTransactions/Read {key:<a>,sharded:true}
                    stacks stacks/state/a native Stacks/Read {name:a}
                    tasks task-workers native Tasks/View {}
                    transactions transaction/a/ native Transactions/Begin {kind:TCC,application:a,timeout_millis:600000}
                    zookeeper /a native Znodes/Write {operations:[{create:{path:"/a"}}]}
                    zookeeper /a native Znodes/Get {path:"/a"}""".split("\n"))
            .map(line -> line.split(" ", 4))
            .map(words -> new Probe(words[0], words[1], words[2], words[3]))
            .toList();

    /// Clients choose any name in these features, so the first request of each is sent with the names of
    /// all other features. The further requests are sent with one such name.
    private static final Map<String, List<String>> WITH_ANY_NAME = Map.of(
            "keys",
            List.of(
                    "etcd KV/Put {key:<NAME>}",
                    "etcd KV/Range {key:<NAME>}",
                    "etcd Watch/Watch {create_request:{key:<NAME>,start_revision:1}}",
                    "native KeyTransactions/Read {key:<NAME>}",
                    "native Changes/Versions {kind:key,name:<NAME>}"),
            "coordination",
            List.of(
                    "native Counters/Change {name:\"NAME\",request:1,change:ADD,operand:1}",
                    "native Counters/Get {name:\"NAME\"}",
                    "native Locks/Look {name:\"NAME\"}"));

    private static SecuredCluster cluster;
    private static Wires wires;
    private static Althing root;
    private static CliRunner ctl;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster("--unsafe-no-fsync=true");
        wires = new Wires(cluster);
        root = cluster.members.connect(AlthingOptions.defaults().login("root", Client.PASSWORD));
        ctl = CliRunner.of(cluster.members)
                .with("ALTHING_PASSWORD", Client.PASSWORD)
                .as("root");
        root.access().deleteRole(Client.OTHER_TEAM.role()).await();
        // A watch answers at once if its key has a version.
        PREFIXED.forEach(each -> send("etcd", "KV/Put {key:<" + each.name() + ">}", Client.VICTIM));
    }

    @AfterAll
    static void stop() throws IOException {
        root.close();
        wires.close();
        cluster.close();
    }

    @BeforeEach
    void revokeAll() {
        root.access()
                .permissionsOf(ROLE)
                .await()
                .forEach(each -> root.access().revoke(ROLE, each.keys()).await());
    }

    private static List<Probe> probes() {
        List<Probe> all = new ArrayList<>(PREFIXED);
        // The etcd keys among these names belong to the features of their probes.
        PREFIXED.stream()
                .filter(each -> !each.protocol().equals("etcd"))
                .map(Probe::name)
                .distinct()
                .forEach(name -> WITH_ANY_NAME.forEach((feature, lines) -> lines.stream()
                        .limit(name.equals("service/a") ? lines.size() : 1)
                        .map(line -> line.replace("NAME", name).split(" ", 2))
                        .forEach(words -> all.add(new Probe(feature, name, words[0], words[1])))));
        return all;
    }

    private static String send(String protocol, String request, Client client) {
        try {
            return wires.of(protocol, request)
                    .send(Wires.expand(request, Map.of()), client)
                    .text();
        } catch (Exception e) {
            throw new AssertionError(request, e);
        }
    }

    private static boolean isAllowed(String protocol, String request) {
        return !DENIED.matcher(send(protocol, request, Client.WITHOUT_RIGHTS)).find();
    }

    private static List<Probe> reached() {
        return probes().stream()
                .filter(each -> isAllowed(each.protocol(), each.request()))
                .toList();
    }

    /// Returns false if the server refuses the permission.
    private static boolean grant(Keys keys, String... features) {
        try {
            root.access()
                    .grant(ROLE, new Permission(Permission.Kind.READWRITE, keys, List.of(features)))
                    .await();
            return true;
        } catch (InvalidRequestException _) {
            return false;
        }
    }

    @Test
    void theWidestRightsOnOneFeatureReachAllItsNamesAndNoneOfAnother() {
        List<Access.Feature> features = root.access().features().await();
        List<String> names = features.stream().map(Access.Feature::name).toList();
        assertThat(names)
                .containsAll(Features.installed().stream().map(Feature::name).toList());
        assertThat(probes())
                .extracting(Probe::feature)
                .as("add a probe for each feature")
                .hasSameElementsAs(names);
        Set<String> prefixes = new TreeSet<>(List.of("", "a", "s", "t", "althing/"));
        features.forEach(each -> each.patterns().forEach(pattern -> prefixes.add(pattern.replace("*", ""))));

        for (String feature : names) {
            revokeAll();
            prefixes.forEach(prefix -> grant(Keys.prefix(prefix), feature));

            assertThat(reached())
                    .as("what the rights on %s reach", feature)
                    .isEqualTo(probes().stream()
                            .filter(each -> each.feature().equals(feature))
                            .toList());
        }
    }

    @Test
    void aPermissionWithoutFeaturesStillReachesAllOfThem() {
        grant(Keys.all());

        assertThat(reached()).isEqualTo(probes());
    }

    @Test
    void aLeaseIsProtectedByTheFeaturesOfWhatIsAttachedToIt() {
        Matcher opened = Pattern.compile("\"session\":\"(\\d+)")
                .matcher(send("native", "Sessions/Open {ttl_seconds:600}", Client.VICTIM));
        assertThat(opened.find()).isTrue();
        String lease = '"' + opened.group(1) + '"';
        send(
                "native",
                "Locks/Acquire {claimant:{session:" + lease + ",owner:a},request:1,resources:[{name:\"held/a\"}]}",
                Client.VICTIM);
        send("etcd", "KV/Put {key:<held/a>,lease:" + lease + "}", Client.VICTIM);
        String revoke = "Lease/LeaseRevoke {ID:" + lease + "}";

        for (String feature : List.of("keys", "coordination")) {
            grant(Keys.prefix("held/"), feature);
            assertThat(isAllowed("etcd", revoke)).as(feature).isFalse();
        }
        grant(Keys.prefix("held/"), "keys", "coordination");
        assertThat(isAllowed("etcd", revoke)).isTrue();
    }

    @Test
    void theRoleOfAConsulTokenReachesNoKeyOrLock() {
        send("consul", "PUT /v1/acl/token {\"ServiceIdentities\":[{\"ServiceName\":\"a\"}]}", Client.VICTIM);
        String derived = cluster.store().auth().roles().values().stream()
                .filter(role -> role.derivation() != null)
                .findFirst()
                .orElseThrow()
                .name();

        root.access().grantRole(Client.WITHOUT_RIGHTS.user, derived).await();
        List<Probe> reached = reached();
        root.access().revokeRole(Client.WITHOUT_RIGHTS.user, derived).await();

        assertThat(reached).extracting(Probe::feature).containsOnly("registry");
    }

    private static String ok(String command) {
        var ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    @Test
    void theRemedyOfDoctorNarrowsABroadPermission() {
        ok("role grant-permission idle readwrite --prefix service/");
        ok("role grant-permission idle read --prefix app/");
        String report = ctl.run("doctor").out();
        Matcher finding = Pattern.compile(
                        "idle +its permission `(.*)` reaches the features coordination, keys, registry")
                .matcher(report);
        Matcher advice =
                Pattern.compile("roles: .*`ctl (role grant-permission .*?)`").matcher(report);
        assertThat(finding.find() && advice.find()).as(report).isTrue();
        assertThat(report).doesNotContain("app/");
        assertThat(isAllowed("etcd", "KV/Put {key:<service/a>}")).isTrue();

        ok(advice.group(1)
                .replace("ROLE", ROLE)
                .replace("PERMISSION", finding.group(1))
                .replace("FEATURE", "registry"));

        assertThat(ctl.run("doctor", "--all").out()).contains("no permission reaches further");
        assertThat(reached()).extracting(Probe::feature).containsOnly("registry");
        assertThat(ok("role get idle")).containsPattern("app/\\) +all").containsPattern("service/\\) +registry");
        assertThat(send("etcd", "Auth/RoleGet {role:idle}", Client.VICTIM))
                .as("etcd's view")
                .containsOnlyOnce("\"key\"");
    }

    @Test
    void aRangeThatDoesNotFitItsFeatureIsRefusedWithTheNamesOfTheFeature() {
        String grant = "role grant-permission idle read --prefix ";

        assertThat(ctl.run((grant + "app/ --feature registry").split(" ")).err())
                .contains("service/* or node/*");
        assertThat(ctl.run((grant + "s --feature registry").split(" ")).err()).contains("other features");
        assertThat(ctl.run((grant + "a --feature locks").split(" ")).err()).contains("choose from", "coordination");
        assertThat(ok("role features")).containsPattern("registry +service/\\* node/\\*");
    }
}
