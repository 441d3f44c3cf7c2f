/// A runtime for Ray's Java API: tasks, actors and objects.
@NullMarked
package io.althing.tasks;

import org.jspecify.annotations.NullMarked;
