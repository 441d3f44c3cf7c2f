package io.althing.node.request;

import io.althing.raft.membership.MemberId;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Estimates what the voters' wall clocks show now, by adding the elapsed monotonic time to their
/// last reports. Not thread-safe.
final class VoterClocks {
    /// A report that is older than this is ignored. Members normally report once per second.
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /// A report whose round trip took longer than this is too imprecise, and is used only if
    /// nothing better is known.
    static final long DELAY_MILLIS_MAX = 500;

    /// The range of times that no majority of the voters' clocks contradicts. With three or more
    /// voters, one wrong clock cannot move either end beyond a correct clock. If the number of
    /// voters is odd and all have reported, both ends are the median.
    ///
    /// @param earliestMillis the latest time that the clocks of a majority have reached
    /// @param latestMillis the earliest time that the clocks of a majority have not passed
    /// @param isOfMajority false if too few voters have reported. Both ends are then the lowest
    ///     known clock
    record Range(long earliestMillis, long latestMillis, boolean isOfMajority) {
        long nearest(long millis) {
            return isOfMajority ? Math.clamp(millis, earliestMillis, latestMillis) : millis;
        }
    }

    private record Report(long wallMillis, long receivedNanos, boolean isLate) {}

    private final MemberId self;
    private final TreeMap<MemberId, Report> reports = new TreeMap<>();
    private Set<MemberId> voters = Set.of();

    VoterClocks(MemberId self) {
        this.self = self;
    }

    void voters(Set<MemberId> current) {
        voters = current;
    }

    /// Records that another member's clock now shows a time between `wallMillis` and `wallMillis +
    /// delayMillis`. Within that interval, the time nearest to this member's own clock is used. So
    /// correct clocks always agree, however late a report arrives.
    void reported(MemberId from, long wallMillis, long delayMillis, long ownMillis, long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.receivedNanos > AGE_NANOS_MAX);
        long nearestMillis = wallMillis + Math.clamp(ownMillis - wallMillis, 0, delayMillis);
        var report = new Report(nearestMillis, nowNanos, delayMillis > DELAY_MILLIS_MAX);
        reports.merge(from, report, (before, next) -> next.isLate && !before.isLate ? before : next);
    }

    boolean hasReportOf(MemberId member) {
        return reports.containsKey(member);
    }

    /// Returns the range of times that the voters' clocks support now.
    ///
    /// @param countsLate whether to include reports that took longer than [#DELAY_MILLIS_MAX]
    Range range(long ownMillis, long nowNanos, boolean countsLate) {
        long[] known = new long[voters.size()];
        int count = 0;
        for (MemberId voter : voters) {
            Report report = reports.get(voter);
            if (voter.equals(self)) {
                known[count++] = ownMillis;
            } else if (report != null
                    && (countsLate || !report.isLate)
                    && nowNanos - report.receivedNanos <= AGE_NANOS_MAX) {
                known[count++] = report.wallMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - report.receivedNanos);
            }
        }
        Arrays.sort(known, 0, count);
        int majority = voters.size() / 2 + 1;
        if (count < majority) {
            long lowestMillis = count == 0 ? ownMillis : known[0];
            return new Range(lowestMillis, lowestMillis, false);
        }
        return new Range(known[count - majority], known[majority - 1], true);
    }
}
