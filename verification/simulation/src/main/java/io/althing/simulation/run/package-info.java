/// The interface for running one simulation, and its result. These are the only types of the
/// project that the command shares with patched code, which has its own class loader.
@NullMarked
package io.althing.simulation.run;

import org.jspecify.annotations.NullMarked;
