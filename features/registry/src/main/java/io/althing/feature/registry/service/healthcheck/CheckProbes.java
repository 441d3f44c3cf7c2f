package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.model.CheckDefinition;
import java.util.function.Consumer;

/// Probes the targets of health checks. The real implementation uses the network; the simulator has
/// its own.
@FunctionalInterface
public interface CheckProbes {
    /// Runs a check once, without blocking. The check must be of a kind that connects to a target
    /// or runs a script.
    ///
    /// @param owner the owner whose share pays for the run
    /// @param reply is called once with the result, on any thread
    void run(String owner, CheckDefinition definition, Consumer<CheckResult> reply);
}
