package io.althing.platform.authentication;

import io.althing.platform.error.RequestException;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;

/// Issues and verifies tokens, which clients send instead of a password.
public interface TokenProvider {
    /// The result of a check.
    sealed interface Verification {
        record Valid(String user) implements Verification {}

        /// @param error for the client, which then requests another token
        record Invalid(RequestException error) implements Verification {}
    }

    /// @throws RequestException if this member issues no tokens
    String issue(AuthState authState, User user);

    Verification verify(AuthState authState, String token);
}
