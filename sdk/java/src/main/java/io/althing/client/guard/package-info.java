/// Helpers that check fencing tokens. Each new holder of a lock receives a greater token. A
/// protected resource must reject a token that is smaller than one it has already seen. Otherwise a
/// holder that was paused, and has lost its lock, could still write after the next holder.
@NullMarked
package io.althing.client.guard;

import org.jspecify.annotations.NullMarked;
