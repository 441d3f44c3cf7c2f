package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.store.share.FairShares;
import org.jspecify.annotations.Nullable;

/// The registry as a [CheckSchedule] sees it: the source of checks and the destination of their
/// results. On an agent, it is the agent's own view of the registry.
public interface CheckRegistry {
    /// Returns the check as it is registered now, or null if it was removed.
    @Nullable
    Check check(CheckId id);

    /// Returns the owner whose share pays for the runs of a check.
    default String ownerOf(CheckId id) {
        return FairShares.NO_OWNER;
    }

    /// Evaluates a check of the kind `ALIAS`: returns the combined health of the instance or node
    /// that the check refers to. The result is critical if that instance or node does not exist.
    CheckResult alias(Check check);

    /// Reports a changed health or output. If the report is lost, it is sent again after a later
    /// run of the check.
    void report(CheckId id, Health health, String output);
}
