package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Health;

/// Counts successes and failures in a row, so that one lost packet does not make an instance critical.
/// For one thread at a time.
final class HealthCounts {
    private int successes;
    private int failures;

    /// @param result of the last run; a warning is a success
    /// @param current health in the registry
    /// @return the health that the check has now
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
        // Critical stays critical: another member, which ran the check before, may have counted more.
        return failures >= definition.failuresBeforeWarning() && current == Health.PASSING ? Health.WARNING : current;
    }
}
