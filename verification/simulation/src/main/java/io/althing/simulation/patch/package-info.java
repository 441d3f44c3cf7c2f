/// Patches the production source and compiles it in memory, so that the production code needs no
/// test hooks. There are three kinds of patches:
///
/// - A *mark* counts how often a rare state is reached.
/// - A *chance* takes a rare but legal branch at random.
/// - A *mutant* is a deliberate bug, which shows whether the checks can find it.
@NullMarked
package io.althing.simulation.patch;

import org.jspecify.annotations.NullMarked;
