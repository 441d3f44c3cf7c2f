package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseMetricsTest {
    private static final long LEASE = 7;

    @Test
    void aLeaseCountsAsRevokedOnlyWhenItIsGone(@TempDir Path root) {
        var cluster = new VirtualCluster(root, 1, 1, 1_000_000);
        RunningMember member = cluster.member(cluster.awaitLeader());
        write(cluster, member, Command.GrantLease.ofSeconds(LEASE, 600));

        long earlierTerm = member.status().term() - 1;
        write(cluster, member, new Command.ExpireLeases(earlierTerm, List.of(LEASE)));
        assertThat(member.store().lease(LEASE)).isNotNull();
        assertThat(member.metrics().leasesRevoked.sum()).isZero();

        write(cluster, member, new Command.RevokeLease(LEASE));
        assertThat(member.metrics().leasesRevoked.sum()).isEqualTo(1);
    }

    private static void write(VirtualCluster cluster, RunningMember member, Command command) {
        var pending = new VirtualCluster.Pending<CommandResult>();
        member.write(command, pending::set);
        assertThat(cluster.await(pending)).isInstanceOf(Outcome.Answered.class);
    }
}
