package io.althing.node.request;

import io.althing.raft.membership.MemberId;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The wall clocks of the voters, continued from their last reports with this member's monotonic
/// clock. Not thread-safe.
final class VoterClocks {
    /// Members report once per second.
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /// The times that no majority contradicts. One wrong clock of three or more moves neither end
    /// past a right clock; with an odd number of voters that have all reported, both are the median.
    ///
    /// @param earliestMillis the latest time that the clocks of a majority have reached
    /// @param latestMillis the earliest time that the clocks of a majority have not passed
    /// @param isOfMajority false if too few voters have reported; both ends are the lowest clock then
    record Range(long earliestMillis, long latestMillis, boolean isOfMajority) {
        long nearest(long millis) {
            return isOfMajority ? Math.clamp(millis, earliestMillis, latestMillis) : millis;
        }
    }

    private record Report(long wallMillis, long receivedNanos) {}

    private final MemberId self;
    private final TreeMap<MemberId, Report> reports = new TreeMap<>();
    private Set<MemberId> voters = Set.of();

    VoterClocks(MemberId self) {
        this.self = self;
    }

    void voters(Set<MemberId> current) {
        voters = current;
    }

    void reported(MemberId from, long wallMillis, long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.receivedNanos > AGE_NANOS_MAX);
        reports.put(from, new Report(wallMillis, nowNanos));
    }

    Range range(long ownMillis, long nowNanos) {
        long[] known = new long[voters.size()];
        int count = 0;
        for (MemberId voter : voters) {
            Report report = reports.get(voter);
            if (voter.equals(self)) {
                known[count++] = ownMillis;
            } else if (report != null && nowNanos - report.receivedNanos <= AGE_NANOS_MAX) {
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
