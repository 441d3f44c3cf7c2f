/// Implements the command `./althing sim`. It runs many seeds, tests the simulator with mutants
/// (deliberate bugs), shrinks a failing script, and writes the reliability report.
@NullMarked
package io.althing.simulation.command;

import org.jspecify.annotations.NullMarked;
