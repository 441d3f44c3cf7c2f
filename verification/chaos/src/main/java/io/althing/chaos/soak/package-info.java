/// The soak test: runs a cluster under a steady load for a long time, and fails if its use of
/// resources grows or its speed falls.
@NullMarked
package io.althing.chaos.soak;

import org.jspecify.annotations.NullMarked;
