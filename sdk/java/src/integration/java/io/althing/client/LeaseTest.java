package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.error.NotFoundException;
import io.althing.client.kv.Put;
import io.althing.client.lease.Lease;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchReader;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@AlthingTest(members = 3)
@Timeout(120)
@Tag("extended")
class LeaseTest {
    private static final long WAIT_SECONDS = 60;

    private Althing althing;

    @BeforeEach
    void connect(TestCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            cluster.restart(member);
        }
        cluster.leader();
        althing = cluster.connect();
    }

    @AfterEach
    void close() {
        althing.close();
    }

    @Test
    void keysEndWithTheirLeaseAndTheHolderKnowsFirst() {
        Lease lease = althing.leases().grant(Duration.ofSeconds(6)).await();
        assertThat(lease.remaining()).isPositive().isLessThanOrEqualTo(lease.ttl());
        long put =
                althing.kv().put(Put.of("l", "v").withLease(lease.id())).await().revision();
        try (WatchReader reader = althing.watches().read(Watch.key("l").since(put + 1))) {
            assertThat(reader.next())
                    .singleElement()
                    .satisfies(event -> assertThat(event.kind()).isEqualTo(WatchEvent.Kind.DELETE));
        }
        assertThat(lease.isSafe()).isFalse();
        assertThat(lease.remaining()).isZero();
        assertThatThrownBy(() -> lease.revoke().await()).isInstanceOf(NotFoundException.class);
    }

    @Test
    void aLeaseIsKeptAliveWhenItsMemberStops(TestCluster cluster) {
        try (Lease lease =
                althing.leases().grant(Duration.ofSeconds(10)).await().keepAlive()) {
            althing.kv().put(Put.of("kept", "v").withLease(lease.id())).await();
            cluster.stop(Clients.preferred(althing));
            long untilNanos = System.nanoTime() + Duration.ofSeconds(12).toNanos();
            while (System.nanoTime() - untilNanos < 0) {
                assertThat(althing.kv().get("kept").await()).isPresent();
                LockSupport.parkNanos(50_000_000);
            }
            assertThat(lease.isSafe()).isTrue();
        }
        assertThat(althing.kv().get("kept").await())
                .as("closing ends the lease")
                .isEmpty();
    }

    @Test
    void itsEndAtTheServerIsReported() throws Exception {
        CompletableFuture<Lease.Loss> heard = new CompletableFuture<>();
        Lease lease = althing.leases().grant(Duration.ofSeconds(15)).await().keepAlive(heard::complete);
        althing.leases().revoke(lease.id()).await();
        assertThat(heard.get(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(Lease.Loss.ENDED);
        assertThat(lease.isSafe()).isFalse();
    }

    @Test
    void withoutAClusterItIsLostAfterItsTimeToLive(TestCluster cluster) throws Exception {
        CompletableFuture<Lease.Loss> heard = new CompletableFuture<>();
        Lease lease = althing.leases().grant(Duration.ofSeconds(2)).await().keepAlive(heard::complete);
        for (int member = 0; member < cluster.size(); member++) {
            cluster.stop(member);
        }
        assertThat(heard.get(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(Lease.Loss.DEADLINE);
        assertThat(lease.isSafe()).isFalse();
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void aLeaseWithoutTimeIsRefused() {
        assertThatThrownBy(() -> althing.leases().grant(Duration.ofMillis(999)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 1 s");
    }
}
