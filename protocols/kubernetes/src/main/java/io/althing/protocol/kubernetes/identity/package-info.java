/// Authenticates requests, with tokens and impersonation, and serves the review kinds with which
/// clients ask about identities and permissions.
@NullMarked
package io.althing.protocol.kubernetes.identity;

import org.jspecify.annotations.NullMarked;
