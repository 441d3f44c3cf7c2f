package io.althing.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/// The addresses of the cluster and the login. A bean of this type replaces `althing.endpoints`,
/// `althing.username`, `althing.password` and `althing.ssl.*`.
public interface AlthingConnectionDetails extends ConnectionDetails {
    /// One per member: `host:port`, or `https://host:port` for TLS.
    List<String> endpoints();

    /// The user to log in with, or null for no login.
    default @Nullable String username() {
        return null;
    }

    default @Nullable String password() {
        return null;
    }

    /// The TLS configuration, or null to use `althing.ssl.*`.
    default @Nullable SslBundle sslBundle() {
        return null;
    }
}
