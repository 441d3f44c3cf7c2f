/// Simulated clients of stacks, and the check of what they have done.
@NullMarked
package io.althing.feature.stacks.simulation;

import org.jspecify.annotations.NullMarked;
