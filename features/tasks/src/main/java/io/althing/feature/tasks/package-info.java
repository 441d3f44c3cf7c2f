/// The control state of tasks and actors: nodes, jobs, names, placement and incarnations.
@NullMarked
package io.althing.feature.tasks;

import org.jspecify.annotations.NullMarked;
