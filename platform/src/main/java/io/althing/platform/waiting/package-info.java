/// Support for calls that wait for a change of the store, such as a request for a lock. A waiting
/// call occupies no thread. It ends with the change, with a timeout, when its client cancels, or at
/// shutdown.
@NullMarked
package io.althing.platform.waiting;

import org.jspecify.annotations.NullMarked;
