/// TLS for client and peer connections. This package loads keys and certificates from files,
/// verifies the certificates of the other side, and reloads changed files without a restart.
@NullMarked
package io.althing.server.tls;

import org.jspecify.annotations.NullMarked;
