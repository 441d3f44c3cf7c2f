package io.althing.client.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkQueueTest {
    private final WorkQueue<String> queue = new WorkQueue<>();

    @Test
    void aKeyWaitsOnceAndKeepsItsPlace() throws InterruptedException {
        List.of("a", "b", "a").forEach(queue::add);
        assertThat(queue.size()).isEqualTo(2);
        assertThat(queue.take()).contains("a");
        assertThat(queue.take()).contains("b");
    }

    @Test
    void aKeyThatIsAddedDuringItsWorkIsTakenAfterwards() throws InterruptedException {
        queue.add("a");
        queue.take();
        queue.add("a");
        queue.add("b");
        assertThat(queue.take()).contains("b");
        queue.done("a");
        assertThat(queue.take()).contains("a");
    }

    @Test
    void theEarlierOfTwoDelaysCounts() throws InterruptedException {
        queue.addAfter("late", Duration.ofSeconds(Long.MAX_VALUE));
        queue.addAfter("a", Duration.ofHours(1));
        queue.addAfter("a", Duration.ofMillis(1));
        queue.addAfter("a", Duration.ofHours(1));
        assertThat(queue.take()).contains("a");
        assertThat(queue.size()).isZero();
    }

    @Test
    void failuresAreCountedUntilASuccess() throws InterruptedException {
        queue.add("a");
        assertThat(queue.failed(queue.take().orElseThrow())).isEqualTo(1);
        assertThat(queue.failed(queue.take().orElseThrow())).isEqualTo(2);
        queue.done(queue.take().orElseThrow());
        queue.add("a");
        assertThat(queue.failed(queue.take().orElseThrow())).isEqualTo(1);
    }

    @Test
    void aClosedQueueGivesNoKeys() throws InterruptedException {
        queue.add("a");
        queue.close();
        assertThat(queue.take()).isEmpty();
    }
}
