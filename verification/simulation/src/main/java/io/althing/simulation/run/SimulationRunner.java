package io.althing.simulation.run;

/// Runs simulations. An implementation may use patched classes from another class loader: only
/// types of this package and the JDK are shared.
public interface SimulationRunner {
    /// Generates the script for a seed, and returns it as text.
    String script(long seed);

    /// Runs a script. A violated guarantee is reported in the result, not thrown.
    ///
    /// @throws IllegalArgumentException if the text is not a valid script; the message gives the
    ///     reason
    SimulationResult run(String script, TraceListener traceListener);
}
