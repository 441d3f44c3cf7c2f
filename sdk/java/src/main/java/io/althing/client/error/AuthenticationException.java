package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// Authentication failed: the name or password is wrong, or the cluster requires them and the
/// client has none configured.
public final class AuthenticationException extends AlthingException {
    private static final long serialVersionUID = 1;

    public AuthenticationException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
