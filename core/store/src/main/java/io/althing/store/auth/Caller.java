package io.althing.store.auth;

import io.althing.store.cluster.RequestOrigin;
import org.jspecify.annotations.Nullable;

/// The user and origin of a request.
///
/// @param user null for an anonymous caller, who is allowed everything while authentication is off
///     and nothing while it is on
/// @param origin for the audit log, of a request that changes the cluster itself; null for requests
///     about data
public record Caller(@Nullable String user, @Nullable RequestOrigin origin) {
    public static final Caller ANONYMOUS = new Caller(null, null);

    public static Caller of(String user) {
        return new Caller(user, null);
    }

    /// Whether the client has not logged in, even if it acts as the user for such clients.
    public boolean isAnonymous() {
        return user == null || user.startsWith(User.ANONYMOUS_PREFIX);
    }

    /// The same caller, whose changes are recorded in the audit log.
    public Caller withOrigin(RequestOrigin where) {
        return new Caller(user, where);
    }
}
