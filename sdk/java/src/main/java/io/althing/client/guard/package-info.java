/// Checks of fencing tokens. A protected resource must refuse tokens that are smaller than one it
/// has already seen; otherwise a holder that was paused may still write after the next one.
@NullMarked
package io.althing.client.guard;

import org.jspecify.annotations.NullMarked;
