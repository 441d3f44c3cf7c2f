package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.standby.RemotePrimary;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.StandbyReport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandbyRetentionTest {
    private VirtualCluster cluster;

    @Test
    void aLateRequestForACopyReleasesNoEntriesAfterTheEarlierCopy(@TempDir Path root) {
        cluster = new VirtualCluster(root, 71, 3, 1_000);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "key", "in the copy");
        long copiedIndex = openCopy(leader);
        cluster.put(leader, "key", "after the copy");

        assertThat(openCopy(leader)).isGreaterThan(copiedIndex);

        StandbyReport kept =
                cluster.member(leader).store().sites().own().standbys().getFirst();
        assertThat(kept.index()).isLessThanOrEqualTo(copiedIndex);
    }

    private long openCopy(MemberId at) {
        var opened = new RemotePrimary(cluster.member(at).standby()::answer)
                .openCopy(0, new StandbyReport(999, List.of(), 0, 0, 0));
        run(1);
        return opened.resultNow().copy().index();
    }

    private void run(long seconds) {
        cluster.virtualEnvironment.run(seconds * 1_000_000_000L, () -> false);
    }
}
