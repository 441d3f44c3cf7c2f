/// Keeps the state, the lock and the journal of a stack in a cluster.
@NullMarked
package io.althing.stacks.cluster;

import org.jspecify.annotations.NullMarked;
