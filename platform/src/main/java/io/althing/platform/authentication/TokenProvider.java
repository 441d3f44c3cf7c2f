package io.althing.platform.authentication;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.User;

/// Issues and verifies tokens, which clients send instead of a password.
public interface TokenProvider {
    /// Issues a token for a user who has just logged in.
    ///
    /// @param user the user as it was when its secret was checked
    /// @param accessToken the id of the access token with which the user has logged in, or 0
    /// @throws RequestException if this member is configured only to verify tokens
    String issue(AuthState authState, User user, long accessToken);

    /// Issues a token for a user who has just logged in with a password.
    default String issue(AuthState authState, User user) {
        return issue(authState, user, 0);
    }

    /// Returns false if this member is configured only to verify tokens, and so allows no login.
    default boolean issuesTokens() {
        return true;
    }

    /// Returns the caller of the login for which a token was issued.
    ///
    /// @throws RequestException if the token is not valid. The client should then log in again
    Caller verify(AuthState authState, String token);

    /// Returns the caller for the verified claims of a token.
    ///
    /// @throws RequestException if its login has ended
    static Caller callerOf(AuthState authState, String name, long generation, long accessToken) {
        // Neither a generation nor an access token passes to a later user, so a token needs no id.
        if (authState.user(name) instanceof User user
                && authState.knows(Caller.of(name, new LoginProof(LoginProof.ANY, generation, accessToken)))) {
            return Caller.loggedIn(user, accessToken);
        }
        throw RequestErrors.invalidToken();
    }
}
