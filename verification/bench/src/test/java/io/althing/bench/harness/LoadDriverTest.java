package io.althing.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.bench.client.Arrivals;
import io.althing.bench.system.RunningSystem;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The test plays the server, so no result depends on the speed of the machine.
class LoadDriverTest {
    private final BlockingQueue<CompletableFuture<Object>> sent = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> endedDueNanos = new LinkedBlockingQueue<>();

    private LoadDriver start(int clients, double perSecond) {
        return new LoadDriver(
                clients,
                perSecond,
                _ -> {
                    var response = new CompletableFuture<Object>();
                    sent.add(response);
                    return response;
                },
                (dueNanos, _) -> endedDueNanos.add(dueNanos));
    }

    @Test
    void eachClientHasOneRequestInFlight() throws InterruptedException {
        try (var _ = start(7, 0)) {
            for (int i = 0; i < 100; i++) {
                sent.take().complete(true);
            }
            Polling.await("all clients wait", () -> sent.size() >= 7 && endedDueNanos.size() == 100);

            assertThat(sent).hasSize(7);
        }
    }

    @Test
    void theTimeAtWhichARequestIsDueDependsOnNoResponse() throws InterruptedException {
        try (var _ = start(1, 1e6)) {
            sent.take().complete(true);
            long first = endedDueNanos.take();
            for (int i = 1; i < 100; i++) {
                sent.take().complete(true);

                assertThat(endedDueNanos.take()).isEqualTo(first + i * 1_000L);
            }
        }
    }

    @Test
    void anAcknowledgedRequestFreesItsClientAndEndsWhenAllReceiversHaveIt() throws InterruptedException {
        var arrivals = new Arrivals();
        Arrivals.Change change = arrivals.expect(2);
        try (var _ = start(1, 0)) {
            sent.take().complete(new LoadDriver.Acknowledged(change.arrival()));
            assertThat(sent.take()).isNotDone();

            arrivals.arrived(change.number());
            assertThat(endedDueNanos).isEmpty();
            arrivals.arrived(change.number());
            assertThat(endedDueNanos).hasSize(1);
        }
    }

    @Test
    void eachNumberIsSentOnceEvenIfResponsesAreImmediate() {
        var numbers = new ConcurrentLinkedQueue<Integer>();

        LoadDriver.sendAll(20_000, 3, (_, number) -> CompletableFuture.completedFuture(numbers.add(number)));

        assertThat(numbers.stream().sorted().toList())
                .isEqualTo(IntStream.range(0, 20_000).boxed().toList());
    }

    @Test
    void oneFailureEndsTheNumberedRequests() {
        assertThatThrownBy(() -> LoadDriver.sendAll(9, 3, (_, number) -> CompletableFuture.completedFuture(1 / number)))
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void aLoadWhoseRequestsFailHasNoFigures() {
        Traffic refused = _ -> _ -> CompletableFuture.failedFuture(new IOException("no space"));
        var benchmark =
                new Benchmark("put", "", List.of(), List.of(), LoadSettings.of("--warm-up 0 --seconds 0.1"), refused);

        assertThatThrownBy(() -> Turn.run(new RunningSystem(List.of(), null), benchmark, LoadSettings.NONE))
                .hasMessageContainingAll("0 succeeded", "no space");
    }
}
