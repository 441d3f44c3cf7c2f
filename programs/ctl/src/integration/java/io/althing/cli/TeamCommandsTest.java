package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The life of a team through `ctl`.
@Tag("extended")
class TeamCommandsTest {

    private static String ok(CliRunner ctl, String command) {
        Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    private static String refused(CliRunner ctl, String command) {
        Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(ran.out()).isNotZero();
        return ran.err();
    }

    @Test
    void anAdministratorManagesItsTeamAndSeesNoOther() {
        // The default objects of the team's namespace would add to its stored bytes at some later time.
        try (TestCluster cluster = TestCluster.start(
                        1, "--bcrypt-cost=4", "--kubernetes-controllers=all,-namespace-defaults")
                .enableAuthentication("secret")) {
            CliRunner root =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as("root");
            ok(root, "team add bank --admin bob");
            String added =
                    ok(root, "team add shop --admin ann --stored-bytes 1MB").strip();
            CliRunner ann = CliRunner.of(cluster)
                    .with("ALTHING_PASSWORD", added.substring(added.lastIndexOf(' ') + 1))
                    .as("ann");

            ok(ann, "user add shop-app:secret");
            ok(ann, "role add shop:ci");
            ok(ann, "role grant-permission shop:ci readwrite --prefix shop/ci/");
            ok(ann, "user grant-role shop-app shop:ci");
            ok(ann, "put shop/key value");
            ok(ann, "token create ci --for shop-app");
            ok(root, "token create mail --for bob");
            assertThat(ok(ann, "token list --all")).contains("shop-app").doesNotContain("bob");
            assertThat(refused(ann, "token create spy --for bob")).contains("denied");
            assertThat(refused(ann, "token revoke mail --for bob")).contains("denied");
            ok(ann, "token revoke ci --for shop-app");

            assertThat(refused(ann, "user add app:secret")).contains("TEAM-NAME");
            assertThat(refused(ann, "role grant-permission shop:ci read --prefix bank/"))
                    .contains("does not have");
            assertThat(refused(ann, "team show bank"))
                    .isEqualTo(refused(ann, "team show none").replace("none", "bank"));
            assertThat(refused(ann, "user get bob"))
                    .isEqualTo(refused(ann, "user get none").replace("none", "bob"));
            assertThat(ok(ann, "user list").lines()).containsExactly("ann", "shop-app");
            assertThat(ok(ann, "role list").lines()).hasSize(5).allMatch(role -> role.startsWith("shop:"));
            assertThat(ok(ann, "team list"))
                    .containsPattern("shop +2 +109 B +shop:admin")
                    .doesNotContain("bank");
            assertThat(ok(ann, "team show shop"))
                    .containsPattern("shop-app +shop:ci shop:team")
                    .containsPattern("stored-bytes +109 B +1")
                    .contains("protocol zookeeper: Connect with the chroot /shop", "topic/shop%*");
            assertThat(ok(ann, "audit")).contains("team.add", "role.grant").doesNotContain("bob", "bank:");
            checkOperator(root);
        }
    }

    @Test
    void theRolesOfAnOlderTeamAreNarrowedOnceTheClusterHasLevelThree() {
        var level = new AtomicInteger(2);
        try (TestCluster cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", "--kubernetes-controllers=none")
                .withFlags(_ -> List.of("--feature-level-max=" + level.get()))
                .startAll()
                .enableAuthentication("secret")) {
            CliRunner root =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as("root");
            for (String command : List.of(
                    "team add shop",
                    "user add ann:secret",
                    "user grant-role ann shop:admin",
                    "role grant-permission shop:admin read --prefix shared/",
                    "put agent/a secret",
                    "put shared/a open",
                    "put key/shop/a root")) {
                ok(root, command);
            }
            CliRunner ann =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as("ann");
            ok(ann, "role add shop:ci");
            ok(ann, "role grant-permission shop:ci write --prefix session/");
            ok(ann, "put session/a hole");
            assertThat(refused(root, "role grant-permission shop:ci read --prefix a --feature keys"))
                    .contains("needs feature level 3");

            level.set(3);
            cluster.stop(0);
            cluster.restart(0);
            cluster.awaitServing(0);
            Polling.await(
                    "the narrowed roles",
                    () -> root.run("role", "get", "shop:ci").out().contains("consul"));

            for (String command : List.of("put session/a hole", "del session/a", "get agent/a", "get key/shop/a")) {
                assertThat(refused(ann, command)).as(command).contains("denied");
            }
            ok(ann, "put shop/a own");
            ok(ann, "get shared/a");
            ok(ann, "role grant-permission shop:ci write --prefix shop/ci/");
            ok(ann, "role grant-permission shop:ci read --prefix agent/");
            assertThat(refused(ann, "role grant-permission shop:ci read --prefix agent/ --feature keys,consul"))
                    .contains("does not have");
            assertThat(ok(ann, "role get shop:ci"))
                    .containsPattern("agent/\\) +consul\n")
                    .containsPattern("shop/ci/\\) +coordination,keys");
            assertThat(ok(root, "audit --team shop")).contains("restricted to their features");
            ok(root, "team delete-data shop --yes");
            assertThat(ok(root, "get key/shop/a")).contains("root");
            assertThat(refused(root, "get shop/a")).contains("no key");
        }
    }

    private static void checkOperator(CliRunner root) {
        assertThat(ok(root, "audit --team bank")).contains("bank:admin").doesNotContain("shop");
        assertThat(refused(root, "team add shop")).contains("exists");
        assertThat(refused(root, "team add topic")).contains("reserved");
        assertThat(refused(root, "team add bank-eu")).contains("cannot have hyphens", "because the team shop owns");
        assertThat(refused(root, "limit set user ann --watches 5")).contains("ctl limit set team shop");
        assertThat(refused(root, "limit set team none --watches 5")).contains("there is no team none");
        ok(root, "role revoke-permission shop:writer --prefix shop/");
        assertThat(ok(root, "team show shop -o json")).contains("\"isOutdated\":true", "\"roles\":[\"shop:admin\"]");
        ok(root, "team update shop");
        assertThat(ok(root, "team show shop -o json")).contains("\"isOutdated\":false");
        ok(root, "team delete shop --yes");
        assertThat(ok(root, "user list").lines()).containsExactly("bob", "root");
        assertThat(root.run("team", "add", "shop", "--admin", "bob").err()).contains("this user existed");
    }
}
