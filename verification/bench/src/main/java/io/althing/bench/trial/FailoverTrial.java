package io.althing.bench.trial;

import io.althing.bench.client.ConsensusStatus;
import io.althing.bench.client.FailoverWriter;
import io.althing.bench.client.TimedWait;
import io.althing.bench.system.BenchCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/// Measures how long clients cannot write after the leader was killed.
public final class FailoverTrial implements Trial {
    private static final double LIMIT_SECONDS = 60;
    private static final int GOOD_PUTS = 100;

    /// A member counts as caught up when it lags by fewer entries than this. It never lags by zero
    /// for long, because new entries keep arriving.
    private static final long FEW_ENTRIES = 1_000;

    @Override
    public String label() {
        return "failover";
    }

    @Override
    public String title(Scale scale) {
        return String.format(Locale.ROOT, "the leader is killed, %,d times", scale.times());
    }

    @Override
    public int membersMin() {
        return 3;
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        Histogram micros = new Histogram(3);
        try (FailoverWriter puts = new FailoverWriter(benchCluster.endpoints())) {
            for (int i = 0; i < scale.times(); i++) {
                micros.recordValue(loseLeader(benchCluster, puts) / 1_000);
            }
        }
        return List.of(
                Measurement.lower(
                        "longest time without an acknowledged put, median, ms", micros.getValueAtPercentile(50) / 1e3),
                Measurement.lower("the same, the longest, ms", micros.getMaxValue() / 1e3));
    }

    /// Kills and restarts the leader. Returns the longest time between two acknowledged puts during
    /// the failover, in nanoseconds.
    private static long loseLeader(BenchCluster benchCluster, FailoverWriter puts) throws IOException {
        int leader = ConsensusStatus.leader(benchCluster.endpoints());
        puts.await(GOOD_PUTS, LIMIT_SECONDS);
        puts.forgetLongest();
        benchCluster.kill(leader);
        List<String> others = new ArrayList<>(benchCluster.endpoints());
        others.remove(leader);
        // Wait for a new leader before counting puts, because puts that were in flight may still be acknowledged.
        String successor = others.get(ConsensusStatus.leader(others));
        puts.await(GOOD_PUTS, LIMIT_SECONDS);
        long longestNanos = puts.longestNanos();
        benchCluster.start(leader);
        awaitCaughtUp(benchCluster.endpoints().get(leader), successor);
        return longestNanos;
    }

    private static void awaitCaughtUp(String endpoint, String leader) throws IOException {
        TimedWait.until(
                "the member that was killed catches up",
                LIMIT_SECONDS,
                () -> ConsensusStatus.status(leader).getRaftAppliedIndex()
                        - ConsensusStatus.status(endpoint).getRaftAppliedIndex(),
                lack -> lack < FEW_ENTRIES);
    }
}
