/// The control state of tasks and actors: nodes, jobs, actors and placement groups.
@NullMarked
package io.althing.tasks.control;

import org.jspecify.annotations.NullMarked;
