/// Implements create, update, patch and delete. A member computes each write from its local state,
/// and then proposes the result to the Raft log with the condition that this state is unchanged.
@NullMarked
package io.althing.feature.kubernetes.service.write;

import org.jspecify.annotations.NullMarked;
