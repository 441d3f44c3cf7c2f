package io.althing.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {
    private static final long MILLI = 1_000_000;
    private static final long STALL_MILLIS = 400;
    private static final LoadGenerator.MeasurementListener NO_LISTENER = new LoadGenerator.MeasurementListener() {
        @Override
        public void begins() {}

        @Override
        public void ends() {}
    };

    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::close);
    }

    /// Responds at once on its own thread, except during one stall.
    private final class Server implements BenchConnection {
        final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        final AtomicInteger underWay = new AtomicInteger();
        final AtomicInteger mostUnderWay = new AtomicInteger();
        final AtomicLong asked = new AtomicLong();
        final Set<Long> keys = new ConcurrentSkipListSet<>();
        final AtomicBoolean stallsAtNextRequest = new AtomicBoolean();
        private final int failsEach;
        private volatile long stallEndNanos = System.nanoTime();

        Server(int failsEach) {
            this.failsEach = failsEach;
            servers.add(this);
        }

        @Override
        public void send(BenchOperation benchOperation, long key, ResponseHandler responseHandler) {
            mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
            keys.add(key);
            long number = asked.incrementAndGet();
            thread.schedule(
                    () -> {
                        underWay.decrementAndGet();
                        responseHandler.ended(failsEach == 0 || number % failsEach != 0);
                    },
                    waitNanos(),
                    TimeUnit.NANOSECONDS);
        }

        private long waitNanos() {
            if (stallsAtNextRequest.getAndSet(false)) {
                stallEndNanos = System.nanoTime() + STALL_MILLIS * MILLI;
            }
            return Math.max(stallEndNanos - System.nanoTime(), MILLI / 10);
        }

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }

    private static LoadProfile load(int outstanding, double rate, double seconds) {
        return new LoadProfile(RequestMix.PUT, 1, outstanding, rate, 16, 100, 0, seconds);
    }

    @Test
    void aClosedLoopLimitsOutstandingRequests() {
        Server server = new Server(0);
        LoadResult loadResult = LoadGenerator.run(load(7, 0, 0.3), List.of(server), NO_LISTENER);
        assertThat(server.mostUnderWay.get()).isEqualTo(7);
        assertThat(server.underWay.get()).as("no request is left").isZero();
        assertThat(loadResult.answers()).isPositive().isLessThanOrEqualTo(server.asked.get());
        assertThat(loadResult.micros().getTotalCount()).isEqualTo(loadResult.answers());
        assertThat(loadResult.errors()).isZero();
    }

    /// With a stalled server a closed loop records one slow response, and an open loop one for each
    /// request that was due.
    @Test
    void anOpenLoopCountsAllRequestsThatWereDueDuringAStall() {
        Server stalling = new Server(0);
        stalling.stallsAtNextRequest.set(true);
        LoadResult closed = LoadGenerator.run(load(1, 0, 1.6), List.of(stalling), NO_LISTENER);
        // However slow this machine is, more than these do not fit into the time.
        assertThat(slow(closed)).isLessThanOrEqualTo(32);

        Server server = new Server(0);
        LoadGenerator.MeasurementListener aroundStall = new LoadGenerator.MeasurementListener() {
            private long askedBefore;

            @Override
            public void begins() {
                server.stallsAtNextRequest.set(true);
                askedBefore = server.asked.get();
            }

            @Override
            public boolean hasResults() {
                // One request is due in each millisecond of the stall.
                return server.asked.get() - server.underWay.get() >= askedBefore + STALL_MILLIS;
            }

            @Override
            public void ends() {}
        };
        LoadResult open = LoadGenerator.run(load(10_000, 1_000, 1.6), List.of(server), aroundStall);
        assertThat(slow(open)).isGreaterThan(100);
    }

    private static long slow(LoadResult loadResult) {
        return loadResult.micros().getCountBetweenValues(50_000, 10_000_000);
    }

    @Test
    void failuresAreNotCountedAsResponses() {
        LoadResult loadResult = LoadGenerator.run(load(2, 0, 0.3), List.of(new Server(2)), NO_LISTENER);
        assertThat(loadResult.errors()).isPositive();
        assertThat(loadResult.answers()).isPositive();
    }

    @Test
    void fillingFailsIfAKeyIsRefused() {
        assertThatThrownBy(() -> LoadGenerator.fill(load(8, 0, 0), List.of(new Server(2))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("50 of 100 keys could not be written");
    }

    @Test
    void fillingWritesEveryKeyOnce() throws IOException {
        Server server = new Server(0);
        LoadGenerator.fill(load(8, 0, 0), List.of(server));
        assertThat(server.keys).hasSize(100);
        assertThat(server.asked.get()).isEqualTo(100);
    }
}
