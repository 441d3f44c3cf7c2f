package io.althing.platform.permission;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import org.jspecify.annotations.Nullable;

/// Who may send a request while authentication is on. Each route of each protocol declares it, and a
/// request of another caller is refused before its handler runs. The handler or the state machine checks
/// the permissions for single names, because only it knows which names a request concerns.
public enum RouteAccess {
    /// Any client. The request changes nothing, and its response names nothing that belongs to a user.
    PUBLIC,
    /// Any client, for reads of protocols whose clients expect an empty result instead of an error. The
    /// response leaves out what the caller may not read.
    FILTERED,
    /// An existing user, which can be that for the anonymous clients of the protocol.
    USER,
    /// A user with the role root.
    ROOT;

    /// Returns why a caller is refused; null if it is not.
    public @Nullable Failure check(AuthState auth, Caller caller) {
        return switch (this) {
            case PUBLIC, FILTERED -> null;
            case USER -> Authorizer.forReads(auth).checkAuthenticated(caller);
            case ROOT -> Authorizer.forReads(auth).checkRoot(caller);
        };
    }
}
