package io.althing.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/// The addresses of the cluster and the login. A bean of this type replaces `althing.endpoints`,
/// `althing.username`, `althing.password` and `althing.ssl.*`.
public interface AlthingConnectionDetails extends ConnectionDetails {
    /// Returns one endpoint per member: `host:port`, or `https://host:port` for TLS.
    List<String> endpoints();

    /// Returns the user to log in as, or null to not log in.
    default @Nullable String username() {
        return null;
    }

    default @Nullable String password() {
        return null;
    }

    /// Returns the TLS configuration, or null to use `althing.ssl.*`.
    default @Nullable SslBundle sslBundle() {
        return null;
    }
}
