package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.node.Outcome;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.Successor;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.SiteChange;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A command with a step that cannot be undone changes nothing if a later step would fail.
@Timeout(240)
@Tag("extended")
class PreconditionsTest {
    private static void write(TestCluster cluster, Command command) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        cluster.member(0).write(command, outcome::complete);
        assertThat(outcome.join()).isInstanceOf(Outcome.Answered.class);
    }

    private static SiteRole role(TestCluster cluster) {
        return cluster.member(0).store().sites().own().role();
    }

    @Test
    void aSwitchToAStandbyThatCannotFollowLeavesThePrimaryAlone() {
        try (TestCluster primary = TestCluster.inJvm(1, "--feature-level-max=1").startAll();
                TestCluster standby = TestCluster.inJvm(1, "--feature-level-max=1", "--standby-of=" + primary.url(0))
                        .startAll()) {
            CliRunner atStandby = CliRunner.of(standby);
            primary.stop(0);
            primary.withFlags("--feature-level-max=" + FeatureLevel.NEWEST).startAll();
            Polling.await(
                    "the standby reports the problem",
                    () -> atStandby.run("standby", "status").out().contains("uses feature level"));

            Ran refused = atStandby.run("standby", "switch", "--yes");

            assertThat(role(primary)).isEqualTo(SiteRole.PRIMARY);
            assertThat(refused.err()).contains("has not asked the primary to retire", "uses feature level");
        }
    }

    @Test
    void aStandbyWithAnAlarmDoesNotTakeOverAndARetiredPrimaryDoesNotFollowAStandby() {
        try (TestCluster primary = TestCluster.inJvm(1).startAll();
                TestCluster standby =
                        TestCluster.inJvm(1, "--standby-of=" + primary.url(0)).startAll()) {
            var alarm = new MemberAlarm(standby.member(0).status().memberId(), MemberAlarm.Kind.NO_SPACE);
            write(standby, new Command.RaiseAlarm(alarm));
            assertThat(CliRunner.of(standby).run("standby", "switch", "--yes").err())
                    .contains("would refuse writes");
            assertThat(role(primary)).isEqualTo(SiteRole.PRIMARY);
            write(standby, new Command.ClearAlarm(alarm));

            // A switch that was interrupted after the primary had retired.
            long standbyId = standby.member(0).status().clusterId();
            write(primary, new SiteChange.Retire(new Successor(standbyId, 1, 0, List.of(standby.url(0)))));
            primary.stop(0);
            primary.withFlags("--standby-of=" + standby.url(0)).startAll();
            Ran rejoin = CliRunner.of(primary).run("standby", "rejoin", "--yes");

            assertThat(role(primary)).isEqualTo(SiteRole.RETIRED);
            assertThat(rejoin.err()).contains("the source is a standby itself");
            assertThat(CliRunner.of(standby).run("standby", "switch", "--yes").out())
                    .contains("nothing was lost");
        }
    }

    @Test
    @Tag("thorough")
    void aVoterThatTheMajorityNeedsIsNotReplacedAtItsOwnAddress() {
        try (TestCluster cluster = TestCluster.inJvm(3).startAll()) {
            int leader = cluster.leader();
            int needed = (leader + 1) % 3;
            int down = (leader + 2) % 3;
            var ctl = CliRunner.of(cluster).with("ALTHING_ENDPOINTS", cluster.url(leader));
            cluster.stop(down);
            Polling.await(
                    "the leader has noticed the stop",
                    () -> cluster.metrics(leader).lines().anyMatch(line -> line.matches("althing_peer_connected.* 0")));

            assertThat(ctl.run("member", "replace", "m" + needed).err()).contains("start the voters that are down");
            assertThat(cluster.member(leader).members()).hasSize(3);

            assertThat(ctl.run("member", "replace", "m" + down).out()).contains("takes the place of");
            assertThat(ctl.run("member", "replace", "m" + down).err()).contains("already being replaced");
            assertThat(ctl.run("doctor").out())
                    .contains("is to replace m" + down, "start the new member")
                    .doesNotContain("ctl member replace");
        }
    }

    @Test
    void theOnlyMemberIsNotReplacedAtItsOwnAddress() {
        try (TestCluster cluster = TestCluster.inJvm(1).startAll()) {
            assertThat(CliRunner.of(cluster).run("member", "replace", "m0").err())
                    .contains("no majority without m0", "--peer-urls");
            assertThat(cluster.member(0).members()).hasSize(1);
        }
    }
}
