package io.althing.platform.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.CompetingTeams;
import io.althing.platform.SoloServer;
import io.althing.store.auth.Caller;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReadQueueTest {
    private static final Caller EVE = Caller.of("eve");
    private static final long LARGE = HeapShare.WORK.bytes() / 60;

    @Test
    @Timeout(30)
    void largeRequestsOfOneUserFillNeitherTheHeapNorTheQueue() {
        var queue = ReadQueue.withThreads(
                "test", 1, Thread.ofPlatform().daemon().factory(), 1_000, new MemoryPools().get(HeapShare.WORK));
        var mayEnd = new CompletableFuture<Boolean>();
        List<String> order = new CopyOnWriteArrayList<>();
        var flood = Stream.generate(() -> queue.submit(EVE, LARGE, () -> mayEnd.join() && order.add("eve")))
                .limit(100)
                .toList();
        var other = queue.submit(Caller.of("ann"), LARGE, () -> order.add("ann"));
        mayEnd.complete(true);

        assertThat(flood.getLast()).isCompletedExceptionally();
        assertThat(other.join()).isTrue();
        assertThat(order.indexOf("ann")).isLessThanOrEqualTo(2);
        flood.forEach(each -> each.exceptionally(_ -> false).join());
        assertThat(queue.submit(EVE, LARGE, () -> true).join()).isTrue();
    }

    @Test
    @Timeout(60)
    void aTeamThatFillsAQueueLeavesAPlaceAndATurnForAnother() {
        try (var server = new SoloServer()) {
            CompetingTeams.addTo(server.member);
            for (int max : List.of(16, 32, 64, 2_000, 20_000)) {
                ReadQueue queue = server.context.newRequestQueue("test", 1, max);
                var mayEnd = new CompletableFuture<Boolean>();
                var turns = new AtomicInteger();
                var flood = Stream.generate(() ->
                                queue.submit(CompetingTeams.SHOP, 0, () -> mayEnd.join() ? turns.incrementAndGet() : 0))
                        .limit(max + 2)
                        .toList();
                var ofBank = queue.submit(CompetingTeams.BANK, 0, turns::incrementAndGet);
                mayEnd.complete(true);

                assertThat(flood).anyMatch(CompletableFuture::isCompletedExceptionally);
                assertThat(ofBank.join()).isLessThanOrEqualTo(3);
            }
        }
    }
}
