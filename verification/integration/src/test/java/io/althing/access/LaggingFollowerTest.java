package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LaggingFollowerTest {
    private static final Duration TTL = Duration.ofHours(1);

    /// The delay only makes it likely that the follower lacks the lease. The result must not depend on it.
    @Test
    @Tag("extended")
    void aTeamRenewsOnlyItsOwnLeaseAtAMemberThatLacksIt() {
        try (var cluster = TestCluster.start(3, "--bcrypt-cost=4").enableAuthentication(Client.PASSWORD)) {
            var ctl = CliRunner.of(cluster)
                    .with("ALTHING_PASSWORD", Client.PASSWORD)
                    .as("root");
            for (String command :
                    List.of("team add shop", "user add ann:" + Client.PASSWORD, "user grant-role ann shop:writer")) {
                assertThat(ctl.run(command.split(" ")).code()).as(command).isZero();
            }
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            cluster.awaitEqualStates();
            try (var root = connect(cluster, leader, "root");
                    var atLeader = connect(cluster, leader, "ann");
                    var atFollower = connect(cluster, follower, "ann")) {
                assertThat(atFollower.leases().renew(1).await()).isEmpty();
                cluster.slow(leader, follower, Duration.ofMillis(200));

                long foreign = root.leases().grant(TTL).await().id();
                assertThat(atFollower.leases().renew(foreign).await()).isEmpty();
                long own = atLeader.leases().grant(TTL).await().id();
                assertThat(atFollower.leases().renew(own).await()).isPresent();
            }
        }
    }

    private static Althing connect(TestCluster cluster, int member, String user) {
        var options = AlthingOptions.defaults().timeout(Duration.ofMinutes(1)).login(user, Client.PASSWORD);
        return Althing.connect(List.of(cluster.url(member)), options);
    }
}
