package io.althing.simulation;

import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.workload.RequestRecorder;
import java.util.Map;
import java.util.Objects;

/// The parts of one run that a [Workload] uses.
///
/// @param recorder sends the requests of clients and records their outcome
/// @param histories the history of each state machine module's keyspace, by the module's number
public record WorkloadContext(
        SimScheduler scheduler,
        SimCluster cluster,
        RequestRecorder recorder,
        SimConditions conditions,
        Map<Integer, HistoryRecorder> histories) {
    /// Returns the history of a module's keyspace, which grows during the run.
    public HistoryRecorder history(int module) {
        return Objects.requireNonNull(histories.get(module), () -> "no state machine module has the number " + module);
    }
}
