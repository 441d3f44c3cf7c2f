/// Runs members as real processes, with disks, clocks and a network into which faults can be
/// injected.
@NullMarked
package io.althing.chaos.cluster;

import org.jspecify.annotations.NullMarked;
