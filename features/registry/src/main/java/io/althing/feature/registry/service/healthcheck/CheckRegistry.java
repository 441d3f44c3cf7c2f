package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import org.jspecify.annotations.Nullable;

/// Where results go to: the registry, or what an agent knows of it.
public interface CheckRegistry {
    /// The check as it is registered now; null if it was removed.
    @Nullable
    Check check(CheckId id);

    /// The health of an instance with all of its checks, for a check of the kind ALIAS. Critical if it
    /// does not exist.
    CheckResult alias(Check check);

    /// Reports another health or output. A report that gets lost is repeated after the next run.
    void report(CheckId id, Health health, String output);
}
