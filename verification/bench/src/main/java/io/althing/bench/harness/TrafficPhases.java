package io.althing.bench.harness;

import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.SETTLE;
import static io.althing.bench.harness.LoadSetting.THEN_RATE;
import static io.althing.bench.harness.LoadSetting.THEN_SECONDS;
import static io.althing.bench.harness.LoadSetting.THREADS;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Measures [Traffic]: cold, then warm, and then optionally at a fixed rate.
public final class TrafficPhases {
    private static final double COLD_SECONDS_MAX = 10;

    private record Period(List<LoadWindow> windows, ProcessUsage used, ThreadWakeUps threads, double seconds) {
        static Period of(Turn turn, List<LoadMeter> meters, double seconds) throws IOException {
            ThreadWakeUps threadsBefore = turn.cluster().threadWakeUps();
            ProcessUsage before = turn.cluster().usage();
            long fromNanos = System.nanoTime();
            List<LoadWindow> windows = LoadMeter.measure(meters, seconds);
            ProcessUsage used = turn.cluster().usage().since(before);
            double length = Turn.secondsSince(fromNanos);
            return new Period(windows, used, turn.cluster().threadWakeUps().since(threadsBefore), length);
        }

        /// Adds the figures of the threads, if `--threads` asks for them.
        void addThreads(Turn turn) {
            if (turn.count(THREADS) > 0 && hasProcesses(turn)) {
                long requests =
                        windows.stream().mapToLong(LoadWindow::successes).sum();
                threads.addTo(turn.figures(), requests, turn.count(THREADS));
            }
        }

        double perRequest(long total) {
            return (double) total / windows.getFirst().successes();
        }
    }

    private TrafficPhases() {}

    static void run(Turn turn, Request request) throws IOException {
        Figures figures = turn.figures();
        addMemory(turn, "start ");
        var meter = new LoadMeter(turn, request, turn.count(OUTSTANDING), turn.get(RATE));
        double coldSeconds = Math.min(COLD_SECONDS_MAX, turn.get(WARM_UP));
        Period cold = Period.of(turn, List.of(meter), coldSeconds);
        Turn.pause(turn.get(WARM_UP) - cold.seconds);
        ProcessorTime before = ProcessorTime.now();
        Period warm = Period.of(turn, List.of(meter), turn.get(SECONDS));
        double stolen = ProcessorTime.now().stolenSince(before);
        long failures = meter.finish();

        warm.windows.getFirst().addTo(figures, "");
        // Cold figures vary too much to judge a build by them.
        figures.note("cold requests/s", cold.windows.getFirst().perSecond())
                .note("cold p99 ms", cold.windows.getFirst().millis(99))
                .note("cold s", coldSeconds)
                .note("loaded s", turn.get(WARM_UP) + turn.get(SECONDS));
        if (hasProcesses(turn)) {
            figures.lower("CPU us/request", warm.perRequest(warm.used.cpuNanos()) / 1e3)
                    .note("cold CPU us/request", cold.perRequest(cold.used.cpuNanos()) / 1e3)
                    .note("written B/request", warm.perRequest(warm.used.writtenBytes()))
                    .note("stolen CPU %", 100 * stolen);
        }
        if (turn.get(THEN_RATE) > 0) {
            failures += atFixedRates(
                    turn, Map.of("fixed ", new LoadMeter(turn, request, turn.count(OUTSTANDING), turn.get(THEN_RATE))));
        } else {
            warm.addThreads(turn);
            Turn.pause(turn.get(SETTLE));
        }
        addMemory(turn, "");
        figures.lower("failures", (double) failures);
    }

    /// Measures and finishes the second phase, and returns the number of failures.
    ///
    /// @param meters the running loads, by the prefixes of their figures
    public static long atFixedRates(Turn turn, Map<String, LoadMeter> meters) throws IOException {
        Turn.pause(turn.get(SETTLE));
        Period period = Period.of(turn, List.copyOf(meters.values()), turn.get(THEN_SECONDS));
        Iterator<LoadWindow> windows = period.windows.iterator();
        long failures = 0;
        for (var each : meters.entrySet()) {
            failures += each.getValue().finish();
            windows.next().addTo(turn.figures(), each.getKey());
        }
        if (hasProcesses(turn)) {
            // The JIT compilers stop after some minutes, so they are not charged to the work.
            double compiling = period.used.compilerNanos() / 1e9 / period.seconds;
            turn.figures()
                    .lower("cores", Math.max(0, period.used.cpuNanos() / 1e9 / period.seconds - compiling))
                    .note("compiler cores", compiling)
                    .note("servers", turn.cluster().processes().size());
        }
        period.addThreads(turn);
        return failures;
    }

    /// Adds the current resident memory of all servers.
    public static void addMemory(Turn turn, String prefix) throws IOException {
        if (hasProcesses(turn)) {
            turn.figures().lower(prefix + "memory MiB", turn.cluster().usage().residentBytes() / Figures.MIB);
        }
    }

    private static boolean hasProcesses(Turn turn) {
        return turn.cluster().processes().size() > 0;
    }
}
