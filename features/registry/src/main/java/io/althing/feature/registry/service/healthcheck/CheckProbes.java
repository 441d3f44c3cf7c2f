package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.CheckDefinition;
import java.util.function.Consumer;

/// Finds out the health of the targets of checks: over the network, or in the simulator.
@FunctionalInterface
public interface CheckProbes {
    /// Runs a check once, of a kind that connects to a target or runs a script. Does not block.
    ///
    /// @param reply called once, on any thread
    void run(CheckDefinition definition, Consumer<CheckResult> reply);
}
