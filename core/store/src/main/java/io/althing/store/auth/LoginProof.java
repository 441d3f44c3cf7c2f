package io.althing.store.auth;

/// Identifies the user and the secret with which a client has logged in. The client's connections,
/// streams, tokens and writes carry this record. At each use, [AuthState#knows] checks that the
/// user still exists, and that the password or token is still valid.
///
/// @param userId the [UserIdentity#id] of the user, or [#ANY]
/// @param generation the [UserIdentity#generation] of the password, or [#ANY] for a login that
///     outlasts a change of the password
/// @param token the [AccessToken#id] of the token with which the client has logged in, or 0
public record LoginProof(long userId, long generation, long token) {
    public static final long ANY = -1;

    /// Stands for whichever user has the name.
    public static final LoginProof NONE = new LoginProof(ANY, ANY, 0);

    /// Stands for a deleted user of the name, and so holds for no user.
    public static final LoginProof OUTDATED = new LoginProof(Long.MAX_VALUE, ANY, 0);

    boolean holdsFor(User user) {
        return isOf(user) && (generation == ANY || generation == user.identity().generation());
    }

    /// Returns whether the user and the token are still those of the login.
    boolean isOf(User user) {
        return (userId == ANY || userId == user.identity().id())
                && (token == 0 || user.logins().token(token) != null);
    }
}
