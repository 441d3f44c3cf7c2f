package io.althing.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class LoadWindowTest {
    private static final long MILLI = 1_000_000;

    private static LoadWindow window(double perSecond, long fromMillis, long toMillis) {
        var window = new LoadWindow(perSecond, fromMillis * MILLI);
        window.end(toMillis * MILLI);
        return window;
    }

    /// Simulates one client at 100 requests a second for 16 s, and measures the seconds 1 to 11.
    ///
    /// @param server returns the time of the response for the time at which a request is sent
    private static LoadWindow run(LongUnaryOperator server) {
        LoadWindow window = window(100, 1_000, 11_000);
        for (long due = 0, now = 0; now < 16_000; due += 10) {
            now = server.applyAsLong(Math.max(now, due));
            window.record(due * MILLI, now * MILLI, true);
        }
        return window;
    }

    @Test
    void aStallShowsInEveryRequestThatItDelays() {
        LoadWindow window = run(sent -> sent + (sent == 5_000 ? 1_000 : 1));

        // Only one of the 1,000 requests was slow at the server. The next ten waited more than 900 ms for it.
        assertThat(window.millis(99)).isCloseTo(910, within(10.0));
        assertThat(window.millis(50)).isEqualTo(1);
        assertThat(window.perSecond()).isEqualTo(100);
    }

    @Test
    void aStallBeforeTheMeasurementDoesNotCount() {
        assertThat(run(sent -> sent + (sent == 0 ? 500 : 1)).millis(99)).isEqualTo(1);
    }

    @Test
    void aServerThatFallsBehindHasNeitherTheRateNorAHighPercentile() {
        LoadWindow window = run(sent -> sent + 20);

        assertThat(window.perSecond()).isEqualTo(50);
        assertThat(window.millis(99)).isNaN();
    }

    /// One request is due each millisecond. None is answered from 800 to 1,200 ms.
    @Test
    void aStallIsChargedToTheWindowsInWhichItsRequestsWereDue() {
        var all = List.of(window(1_000, 0, 1_000), window(1_000, 1_000, 2_000), window(1_000, 2_000, 3_000));
        for (long due = -50; due < 3_000; due++) {
            for (LoadWindow window : all) {
                window.record(due * MILLI, (due >= 800 && due < 1_200 ? 1_200 : due) * MILLI, due != 2_500);
            }
        }

        assertThat(all).extracting(LoadWindow::perSecond).containsExactly(800.0, 1_200.0, 999.0);
        assertThat(all).extracting(LoadWindow::failures).containsExactly(0L, 0L, 1L);
        assertThat(all.get(0).millis(99)).isCloseTo(390, within(1.0));
        assertThat(all.get(1).millis(99)).isCloseTo(190, within(1.0));
        assertThat(all.get(2).millis(99)).isZero();
    }
}
