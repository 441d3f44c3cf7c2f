package io.althing.simulation.run;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The result of one run.
///
/// @param failure the description of the failure, or null if the run passed
/// @param script the run's script as text: its seed, conditions and faults
/// @param traceHash the hash of the trace, which is equal for every run of the same script
/// @param operations the number of client operations: calls, sessions of lock holders, and watches
/// @param checks the number of responses, events and states that were checked
/// @param lostUpdates the number of updates that were lost on resources whose locks used no fencing
///     tokens
/// @param undecided the number of keys for which the linearizability check gave up, because its
///     search was too large
/// @param faults the number of injected faults, by kind
/// @param marks how often each rare state was reached, by name
public record SimulationResult(
        @Nullable String failure,
        String script,
        long traceHash,
        long events,
        long simulatedNanos,
        long operations,
        long checks,
        long lostUpdates,
        long undecided,
        SortedMap<String, Long> faults,
        SortedMap<String, Long> marks) {
    public boolean isGood() {
        return failure == null;
    }
}
