/// Processes for programs with Ray's API: Althing's agents, and Ray itself.
@NullMarked
package io.althing.testkit.tasks;

import org.jspecify.annotations.NullMarked;
