package io.althing.store.auth;

import io.althing.store.cluster.RequestOrigin;
import org.jspecify.annotations.Nullable;

/// Identifies who sent a request.
///
/// @param user the user's name, or null for an anonymous caller. An anonymous caller may do
///     everything while authentication is off, and nothing while it is on
/// @param origin where and when the request arrived, for the audit log. It is set for
///     administrative requests, and null for requests about data
/// @param proof identifies the user, and the password or token of the login. The caller loses all
///     permissions when that user is deleted, or when that secret is changed or revoked
public record Caller(@Nullable String user, @Nullable RequestOrigin origin, LoginProof proof) {
    public static final Caller ANONYMOUS = new Caller(null, null, LoginProof.NONE);

    /// Returns whichever user has this name, now or later. Never use it for a client that has
    /// logged in, because its access would not end.
    public static Caller of(String user) {
        return of(user, LoginProof.NONE);
    }

    public static Caller of(String user, LoginProof proof) {
        return new Caller(user, null, proof);
    }

    /// Returns the caller for a client that has proved a secret of this user.
    ///
    /// @param token the [AccessToken#id] of that secret, or 0 for the password
    public static Caller loggedIn(User user, long token) {
        long generation = token == 0 ? user.identity().generation() : LoginProof.ANY;
        return of(user.name(), new LoginProof(user.identity().id(), generation, token));
    }

    /// Returns the id of the token with which the user has logged in, or 0 for any other login.
    public long token() {
        return proof.token();
    }

    /// Returns true if the client has not logged in. That includes a client that acts as its
    /// protocol's anonymous user (see [User#ANONYMOUS_PREFIX]).
    public boolean isAnonymous() {
        return user == null || user.startsWith(User.ANONYMOUS_PREFIX);
    }

    /// Returns this caller with an origin, so that its administrative changes are recorded in the
    /// audit log.
    public Caller withOrigin(RequestOrigin where) {
        return new Caller(user, where, proof);
    }
}
