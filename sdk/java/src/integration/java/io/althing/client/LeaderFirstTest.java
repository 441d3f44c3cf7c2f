package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.coordination.DistributedLock;
import io.althing.client.coordination.Grant;
import io.althing.client.rpc.Answer;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Requests that go through the log are sent to the leader, whichever member a client prefers.
@AlthingTest(members = 3)
@Tag("extended")
class LeaderFirstTest {
    /// Each client starts with a random member.
    @RepeatedTest(5)
    void requestsForLocksWaitAtTheLeader(TestCluster cluster) {
        int leader = cluster.leader();
        try (Althing althing = cluster.connect()) {
            DistributedLock lock = althing.locks().lock("l");
            Grant first = lock.acquire().await();
            Answer<Grant> second = lock.acquire();
            Waiting.until(() -> waitingAt(cluster, leader) == 1);
            first.release().await();
            second.await().release().await();
        }
    }

    @RepeatedTest(2)
    void aClientContinuesWithoutTheLeaderAndFindsTheNext(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            DistributedLock lock = althing.locks().lock("l");
            Grant first = lock.acquire().await();
            int before = cluster.leader();
            cluster.stop(before);
            int leader = cluster.leader();
            assertThat(leader).isNotEqualTo(before);
            // Each response contains the address of the current leader.
            althing.locks()
                    .lock("other")
                    .tryAcquire()
                    .await()
                    .orElseThrow()
                    .release()
                    .await();
            Answer<Grant> second = lock.acquire();
            Waiting.until(() -> waitingAt(cluster, leader) == 1);
            first.release().await();
            second.await().release().await();
            cluster.restart(before);
        }
    }

    /// The leader responds to pings, but receives no events from the cluster.
    @Test
    void aWaitAtAnIsolatedLeaderContinuesAtAnotherMember(TestCluster cluster) throws Exception {
        int cutOff = cluster.leader();
        int other = (cutOff + 1) % cluster.size();
        try (Althing holder = Althing.connect(cluster.endpoint(other).toString());
                Althing waiter = cluster.connect()) {
            Grant first = holder.locks().lock("far").acquire().await();
            waiter.locks().lock("near").acquire().await();
            Answer<Grant> second = waiter.locks().lock("far").acquire();
            Waiting.until(() -> waitingAt(cluster, cutOff) == 1);
            cluster.cut(cutOff);
            first.release().await();
            assertThat(second.await(Duration.ofSeconds(60)).isSafe()).isTrue();
        } finally {
            cluster.heal(cutOff);
        }
    }

    private static long waitingAt(TestCluster cluster, int member) {
        return cluster.member(member).metrics().claimWaits.waiting.sum();
    }
}
