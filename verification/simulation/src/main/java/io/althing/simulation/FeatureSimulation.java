package io.althing.simulation;

import io.althing.simulation.workload.Visitor;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.ToIntFunction;

/// Adds the workload and the commands of one feature to the simulator. Implementations are found
/// with [ServiceLoader].
@FunctionalInterface
public interface FeatureSimulation {
    /// Creates the workload of one run, before the members start.
    Workload workload(WorkloadContext context);

    /// Returns the clients that use the feature in `./althing sim month`.
    default Visitor visitor() {
        return _ -> {};
    }

    /// Returns the feature's subcommands of `./althing sim`, by name. A subcommand takes the
    /// arguments and returns the exit status.
    default Map<String, ToIntFunction<List<String>>> commands(PrintStream out) {
        return Map.of();
    }

    /// Returns all implementations on the class path, in the order of the service file. If that
    /// order changes, a seed produces a different run.
    static List<FeatureSimulation> installed() {
        // Use the class loader of this interface, because patched code runs in its own class loader.
        return ServiceLoader.load(FeatureSimulation.class, FeatureSimulation.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }
}
