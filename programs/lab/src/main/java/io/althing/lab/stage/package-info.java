/// Runs a model of a protocol in virtual time, on a simulated network with simulated clocks and
/// disks. The same seed and the same moves always give the same run.
@NullMarked
package io.althing.lab.stage;

import org.jspecify.annotations.NullMarked;
