/// Where a protocol meets its clients: ports for TCP and UDP, and paths of HTTP. The server opens
/// and closes the sockets.
@NullMarked
package io.althing.platform.endpoint;

import org.jspecify.annotations.NullMarked;
