package io.althing.store.auth;

import io.althing.store.cluster.RequestOrigin;
import org.jspecify.annotations.Nullable;

/// Identifies who sent a request.
///
/// @param user the user's name, or null for an anonymous caller. An anonymous caller may do
///     everything while authentication is off, and nothing while it is on
/// @param origin where and when the request arrived, for the audit log. It is set for
///     administrative requests, and null for requests about data
public record Caller(@Nullable String user, @Nullable RequestOrigin origin) {
    public static final Caller ANONYMOUS = new Caller(null, null);

    public static Caller of(String user) {
        return new Caller(user, null);
    }

    /// Returns true if the client has not logged in. That includes a client that acts as its
    /// protocol's anonymous user (see [User#ANONYMOUS_PREFIX]).
    public boolean isAnonymous() {
        return user == null || user.startsWith(User.ANONYMOUS_PREFIX);
    }

    /// Returns this caller with an origin, so that its administrative changes are recorded in the
    /// audit log.
    public Caller withOrigin(RequestOrigin where) {
        return new Caller(user, where);
    }
}
