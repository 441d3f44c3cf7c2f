/// Starts the processes for testing programs that use Ray's API, either on Althing's agents or on
/// Ray itself.
@NullMarked
package io.althing.testkit.tasks;

import org.jspecify.annotations.NullMarked;
