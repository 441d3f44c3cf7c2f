/// Contains the replicated state of tasks and actors, and the placement of actors on nodes. All
/// code in this package must be deterministic.
@NullMarked
package io.althing.feature.tasks.state;

import org.jspecify.annotations.NullMarked;
