package io.althing.chaos.report;

import io.althing.chaos.load.CallTimeline;
import io.althing.chaos.load.Statistic;
import java.util.List;

/// The result of a run.
///
/// @param command its command line
/// @param electionMillis the members' election timeout
/// @param retried successful writes of a client that retries
/// @param failed failed writes of that client
/// @param checks the number of responses and events that were checked
/// @param undecided keys whose search for an order of calls was too large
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
