/// Generates, formats and parses scripts. A script is the whole input of one run: its seed, its
/// conditions and its faults.
@NullMarked
package io.althing.simulation.script;

import org.jspecify.annotations.NullMarked;
