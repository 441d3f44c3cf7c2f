package io.althing.chaos.fault;

import java.util.List;
import java.util.Optional;

/// A sequence of faults.
public interface FaultPlan {
    /// Returns the next step, or empty if the plan has ended.
    Optional<Step> next();

    /// A fault whose kind and timing are planned, but whose target is not chosen yet.
    ///
    /// @param afterNanos the delay from the start of the step to the start of the fault
    /// @param seed the seed for choosing the target and the details
    record PlannedFault(FaultKind kind, long afterNanos, long lastsNanos, long seed) {}

    /// One or more overlapping faults, ordered by their start, followed by a quiet time without
    /// faults.
    record Step(List<PlannedFault> faults, long quietNanos) {
        public Step {
            faults = List.copyOf(faults);
        }
    }
}
