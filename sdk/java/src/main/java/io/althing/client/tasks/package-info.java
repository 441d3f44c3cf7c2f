/// Lets operators inspect tasks and actors, and lets actors fence their writes. Applications run
/// tasks through Ray's API.
@NullMarked
package io.althing.client.tasks;

import org.jspecify.annotations.NullMarked;
