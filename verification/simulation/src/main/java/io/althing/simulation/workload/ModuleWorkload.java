package io.althing.simulation.workload;

import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.util.random.RandomGenerator;

/// Generates the requests that simulated clients send to a state machine module. The simulator
/// sends them while faults are injected. It checks that all members reach the same state, and calls
/// the module's `checkInvariants`.
@FunctionalInterface
public interface ModuleWorkload {
    /// Returns the next request that a client sends.
    ///
    /// @param store the state of the member that the client is connected to, which may be stale
    /// @param random the only permitted source of randomness, so that a seed always produces the
    ///     same run
    Command next(StoreView store, RandomGenerator random);
}
