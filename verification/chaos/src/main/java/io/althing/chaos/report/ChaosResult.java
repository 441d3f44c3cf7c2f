package io.althing.chaos.report;

import io.althing.chaos.load.CallTimeline;
import io.althing.chaos.load.Statistic;
import java.util.List;

/// The result of a chaos run.
///
/// @param command the command line of the run
/// @param electionMillis the members' election timeout
/// @param retried the number of successful writes of the client that retries
/// @param failed the number of writes that this client gave up
/// @param checks the number of responses and events that were checked
/// @param undecided the number of keys for which the linearizability check gave up, because its
///     search was too large
/// @param statistics additional statistics of the load
public record ChaosResult(
        String command,
        long seed,
        int members,
        long electionMillis,
        double seconds,
        long calls,
        long retried,
        long failed,
        long checks,
        long undecided,
        List<Statistic> statistics,
        int histories,
        RunTimeline timeline,
        List<CallTimeline.Second> callsPerSecond) {
    public boolean isGood() {
        return timeline.findings().isEmpty();
    }
}
