package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.coordination.Grant;
import io.althing.client.rpc.Answer;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.Relay;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A request for a lock without a response is repeated at another member. The first member may
/// forward it later, when its claimant no longer needs the lock.
@AlthingTest(members = 3)
@Timeout(180)
class LateClaimTest {
    private int slow;
    private URI other;

    @BeforeEach
    void choose(TestCluster cluster) {
        slow = (cluster.leader() + 1) % cluster.size();
        other = cluster.endpoint((slow + 1) % cluster.size());
    }

    private static void awaitAsked(TestCluster cluster, int member) {
        var queues = cluster.member(member).metrics().queues();
        Waiting.until(
                () -> queues.get("writes").getAsLong() + queues.get("batches").getAsLong() > 0);
    }

    /// The waiting requests enter the log before all later ones.
    private static void heal(TestCluster cluster, int member) {
        cluster.heal(member);
        try (Althing there = Althing.connect(cluster.endpoint(member).toString())) {
            there.kv().put("after", "").await();
        }
    }

    private static void awaitFree(Althing althing, String lock) {
        Waiting.until(() -> althing.locks().lockState(lock).await().holdersTotal() == 0);
    }

    @Test
    void aReleasedLockStaysReleased(TestCluster cluster) throws Exception {
        try (Relay relay = new Relay(cluster.endpoint(slow));
                Althing althing = Althing.connect(relay.endpoint())) {
            althing.locks().lock("near").acquire().await();
            cluster.cut(slow);
            Answer<Grant> twice = althing.locks().lock("twice").acquire();
            awaitAsked(cluster, slow);
            relay.moveTo(other);
            twice.await().release().await();
            heal(cluster, slow);
            awaitFree(althing, "twice");
        } finally {
            cluster.heal(slow);
        }
    }

    @Test
    void aFailedAttemptStaysFailed(TestCluster cluster) throws Exception {
        try (Relay relay = new Relay(cluster.endpoint(slow));
                Althing althing = Althing.connect(relay.endpoint());
                Althing holder = Althing.connect(other.toString())) {
            Grant held = holder.locks().lock("busy").acquire().await();
            althing.locks().lock("near").acquire().await();
            cluster.cut(slow);
            Answer<Optional<Grant>> twice = althing.locks().lock("busy").tryAcquire();
            awaitAsked(cluster, slow);
            relay.moveTo(other);
            assertThat(twice.await()).isEmpty();
            held.release().await();
            heal(cluster, slow);
            awaitFree(althing, "busy");
        } finally {
            cluster.heal(slow);
        }
    }
}
