package io.althing.simulation;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.ToIntFunction;

/// What a feature adds to the simulator. Implementations are services of [ServiceLoader].
@FunctionalInterface
public interface FeatureSimulation {
    /// Creates the workload of one run, before the members start.
    Workload workload(WorkloadContext context);

    /// Returns its subcommands of `./althing sim` by name. Each takes arguments and returns the exit status.
    default Map<String, ToIntFunction<List<String>>> commands(PrintStream out) {
        return Map.of();
    }

    /// Returns all on the class path, in the order of the service file. A seed's run depends on that order.
    static List<FeatureSimulation> installed() {
        // The loader of the interface, which differs for patched code.
        return ServiceLoader.load(FeatureSimulation.class, FeatureSimulation.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }
}
