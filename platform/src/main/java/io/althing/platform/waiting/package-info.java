/// Calls that wait for a change of the store: parked without a thread, answered by a watch, a
/// timeout or a drain.
@NullMarked
package io.althing.platform.waiting;

import org.jspecify.annotations.NullMarked;
