package io.althing.chaos.lock;

import io.althing.chaos.load.Statistic;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Accumulates the statistics of all checked lock histories, for the report.
final class LockStatistics {
    private static final double MILLION = 1e6;

    long waitsThroughElections;
    long safeLooks;
    long stops;
    long deaths;
    long due;
    long stale;
    long staleThoughBelieved;
    long staleTaken;
    long refused;
    long registerWrites;
    long keyWrites;
    private final List<Long> passedNanos = new ArrayList<>();

    /// Records the time from the pause or kill of a holder to the end of its session. Call this
    /// only if all members served during that time.
    void passed(long nanos) {
        passedNanos.add(nanos);
    }

    long[] passedSorted() {
        return passedNanos.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    List<Statistic> figures(LockLogCheck lockLogCheck, LockClientReports lockClientReports, boolean isFenced) {
        long[] passed = passedSorted();
        String median = passed.length == 0 ? "-" : seconds(passed[passed.length / 2]);
        String longest = passed.length == 0 ? "-" : seconds(passed[passed.length - 1]);
        return List.of(
                Statistic.of("grants, by the log", lockLogCheck.grants()),
                Statistic.of("of these to waiting requests", lockLogCheck.handOvers()),
                Statistic.of(
                        "of these, requests that kept their position during a change of the leader",
                        waitsThroughElections),
                Statistic.of("holders paused for longer than their TTL", stops),
                Statistic.of("holders killed", deaths),
                Statistic.of("of these, sessions that had to end before the holder resumed, and did", due),
                new Statistic(
                        "time to the end of their session without faults of members: count, p50, longest",
                        passed.length + ", " + median + ", " + longest),
                Statistic.of("grants that were reported safe, confirmed by the log", safeLooks),
                Statistic.of(
                        "writes by holders that knew that they had lost the lock", lockClientReports.unsafeLooks()),
                Statistic.of("locks found to be lost at their release", lockClientReports.lost()),
                Statistic.of("writes to the register that were accepted", registerWrites),
                Statistic.of("writes to keys under locks", keyWrites),
                Statistic.of(
                        isFenced
                                ? "stale writes that the register refused"
                                : "stale writes that the register accepted without fencing",
                        stale),
                Statistic.of("of these by holders whose last check said safe", staleThoughBelieved),
                Statistic.of("stale reads and writes that fencing refused, at the register and at keys", refused),
                new Statistic(
                        "failed requests of holders",
                        lockClientReports.failures().entrySet().stream()
                                .map(each -> each.getKey() + " " + each.getValue())
                                .collect(Collectors.joining(", "))));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.2f s", nanos / MILLION / 1_000);
    }
}
