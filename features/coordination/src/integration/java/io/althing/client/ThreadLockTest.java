package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.coordination.Grant;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Failures of a distributed lock in its form as a JDK lock.
@AlthingTest
@Timeout(120)
class ThreadLockTest {
    /// The request timeout; far longer than any intended wait in this test.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Althing mine;

    @BeforeEach
    void connect(TestCluster cluster) {
        mine = cluster.connect(AlthingOptions.defaults().timeout(TIMEOUT));
    }

    @AfterEach
    void disconnect() {
        mine.close();
    }

    @Test
    void aThreadThatLostTheLockDoesNotReenterIt(TestCluster cluster, Althing other) {
        Lock lock = mine.locks().lock("a").asLock();
        lock.lock();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        mine.locks().held().get(0).onLoss(() -> lost.complete(null));
        cluster.expire(mine.sessions().current().orElseThrow().id());
        lost.join();

        Grant next = other.locks().lock("a").acquire().await();
        assertThat(lock.tryLock()).isFalse();
        next.release().await();
        assertThat(lock.tryLock()).isTrue();
        assertThat(other.locks().lock("a").tryAcquire().await()).isEmpty();

        lock.unlock();
        other.locks().lock("a").acquire().await().close();
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("lost before it was unlocked");
        assertThatThrownBy(lock::unlock).hasMessageContaining("does not hold");
    }

    @Test
    void anInterruptedThreadCanUnlockAndStaysInterrupted(Althing other) {
        Lock lock = mine.locks().lock("b").asLock();
        lock.lock();
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.locks().lock("b").tryAcquire().await()).isPresent();
    }

    @Test
    void anInterruptedThreadCanTryTheLockAndStaysInterrupted() {
        Lock lock = mine.locks().lock("d").asLock();
        Thread.currentThread().interrupt();
        assertThat(lock.tryLock()).isTrue();
        assertThat(Thread.interrupted()).isTrue();
        lock.unlock();
    }

    @Test
    void anInterruptedThreadStaysInterruptedWhenItsLockFails() {
        Lock lock = mine.locks().lock("e").asLock();
        mine.close();
        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lock).isInstanceOf(RuntimeException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void theTimeoutAlsoWorksWhenTheClusterIsPaused(TestCluster cluster, Althing other) throws Exception {
        Lock lock = mine.locks().lock("c").asLock();
        lock.lock();
        lock.unlock();
        cluster.pause(0);
        long startNanos = System.nanoTime();
        try {
            assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isFalse();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(TIMEOUT.dividedBy(2));
        } finally {
            cluster.resume(0);
        }
        // The member processes the cancelled request when it resumes; the lock must be free again.
        other.locks().lock("c").acquire().await().close();
    }
}
