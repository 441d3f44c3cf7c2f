package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Health;

/// Counts the consecutive successes and failures of a check, so that one lost packet does not make
/// an instance critical. Not thread-safe.
final class HealthCounts {
    private int successes;
    private int failures;

    /// Counts the result of one run.
    ///
    /// @param result the result of the run; a warning counts as a success
    /// @param current the check's health in the registry
    /// @return the health that the check should have now
    Health count(Health result, Health current, CheckDefinition definition) {
        if (result != Health.CRITICAL) {
            successes++;
            failures = 0;
            return successes >= definition.successesBeforePassing() ? result : current;
        }
        failures++;
        successes = 0;
        if (failures >= definition.failuresBeforeCritical()) {
            return Health.CRITICAL;
        }
        // A critical check stays critical: the member that ran it before may have counted more failures.
        return failures >= definition.failuresBeforeWarning() && current == Health.PASSING ? Health.WARNING : current;
    }
}
