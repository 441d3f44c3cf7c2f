/// Serves the endpoints from which clients learn about the server: its version, its health, its
/// kinds and their schemas.
@NullMarked
package io.althing.protocol.kubernetes.discovery;

import org.jspecify.annotations.NullMarked;
