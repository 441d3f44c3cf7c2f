package io.althing.spring.boot;

import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.UnavailableException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.env.Environment;

/// Explains what to do when an application cannot start because the cluster is unreachable, refuses
/// the login, or has an untrusted certificate.
final class ClusterFailureAnalyzer extends AbstractFailureAnalyzer<AlthingException> {
    private static final Pattern TLS =
            Pattern.compile("ssl|tls|pkix|certificate|certification path|handshake", Pattern.CASE_INSENSITIVE);

    private final Environment environment;

    ClusterFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, AlthingException cause) {
        if (cause instanceof AuthenticationException) {
            return new FailureAnalysis(
                    "The Althing cluster does not accept the login: " + cause.getMessage(), login(), cause);
        }
        if (!(cause instanceof UnavailableException)) {
            return null;
        }
        if (isAboutTls(cause)) {
            return new FailureAnalysis(
                    "No TLS connection to the Althing cluster: " + cause.getMessage(),
                    "Set althing.ssl.bundle or althing.ssl.authorities to the authority that signed the"
                            + " members' certificates; althing.ssl.certificate and althing.ssl.key, if members"
                            + " require a"
                            + " client certificate; althing.ssl.host-name, if their host name differs from the one in"
                            + " althing.endpoints. Use https:// endpoints if and only if the members serve TLS.",
                    cause);
        }
        return new FailureAnalysis(
                "No member of the Althing cluster could be reached: " + cause.getMessage(),
                "Start the cluster (./althing up), or set althing.endpoints to its members; the current value is "
                        + endpoints()
                        + ". With althing.fail-fast=false the application starts without it.",
                cause);
    }

    /// Returns the configured endpoints as text, whether the property is a single value or a list.
    private String endpoints() {
        return Binder.get(environment)
                .bind("althing.endpoints", Bindable.listOf(String.class))
                .map(endpoints -> String.join(", ", endpoints))
                .orElse("the default, 127.0.0.1:2379");
    }

    private String login() {
        String username = environment.getProperty("althing.username");
        return username == null
                ? "Set althing.username and althing.password: the cluster requires a login."
                : "Check althing.username, now '" + username + "', and althing.password.";
    }

    private static boolean isAboutTls(AlthingException failure) {
        return TLS.matcher(String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT))
                .find();
    }
}
