/// Commands for tasks and actors.
@NullMarked
package io.althing.cli.tasks;

import org.jspecify.annotations.NullMarked;
