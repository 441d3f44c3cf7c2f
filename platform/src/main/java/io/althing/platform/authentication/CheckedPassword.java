package io.althing.platform.authentication;

import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.store.auth.Caller;

/// The result of checking a password, or a token that was sent as a password.
///
/// @param caller anonymous unless the password is correct
public record CheckedPassword(PasswordCheck check, Caller caller) {}
