/// Simulates a whole cluster on one thread and in virtual time. The members run the production
/// code, while faults are injected and checkers verify the guarantees.
///
/// A seed generates a script, which lists the conditions and the faults of one run. [Simulation]
/// runs the script. All randomness derives from the seed, so the same script always produces the
/// same run. A feature adds its own clients and checks through [FeatureSimulation].
@NullMarked
package io.althing.simulation;

import org.jspecify.annotations.NullMarked;
