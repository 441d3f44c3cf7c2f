/// The code that runs in each driver and worker. It implements Ray's API, sends and executes calls,
/// and keeps the objects that the process owns.
///
/// In this package, "the lock" is the monitor of the process's [io.althing.tasks.wire.Endpoint].
@NullMarked
package io.althing.tasks.runtime;

import org.jspecify.annotations.NullMarked;
