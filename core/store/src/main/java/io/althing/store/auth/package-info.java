/// The immutable values that describe users, roles and permissions in the replicated state. The
/// check whether a caller may execute a command is `Authorizer`, in the package
/// `io.althing.store.command`.
@NullMarked
package io.althing.store.auth;

import org.jspecify.annotations.NullMarked;
