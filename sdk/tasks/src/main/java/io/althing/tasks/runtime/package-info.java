/// What runs in each driver and worker: Ray's API, the calls, and the objects that the process owns.
@NullMarked
package io.althing.tasks.runtime;

import org.jspecify.annotations.NullMarked;
