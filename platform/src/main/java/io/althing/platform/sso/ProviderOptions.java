package io.althing.platform.sso;

import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.settings.TrustedAuthorities;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The settings of single sign-on at one member.
///
/// @param clientSecret empty for a public client
/// @param tls trusts the provider's certificate
record ProviderOptions(
        String issuer,
        String clientId,
        String clientSecret,
        SSLContext tls,
        String scopes,
        String nameClaim,
        String groupsClaim,
        GroupRoles roles,
        Duration sessionLife) {
    static final ProtocolSetting<String> ISSUER = new ProtocolSetting<>(
            "oidc-issuer",
            "",
            "URL of the OpenID provider for single sign-on; empty for none",
            ProviderOptions::parseIssuer);
    private static final ProtocolSetting<String> CLIENT_ID = ProtocolSetting.text(
            "oidc-client-id", "", "id of this cluster at the provider, and the audience of ID tokens");
    private static final ProtocolSetting<String> CLIENT_SECRET_FILE =
            ProtocolSetting.file("oidc-client-secret-file", "file with the client's secret; empty for a public client");
    static final ProtocolSetting<String> CA_FILE =
            ProtocolSetting.file("oidc-ca-file", "certificate authorities of the provider (default: those of the JDK)");
    private static final ProtocolSetting<String> SCOPES =
            ProtocolSetting.text("oidc-scopes", "profile,email", "scopes to request besides openid");
    private static final ProtocolSetting<String> NAME_CLAIM =
            ProtocolSetting.text("oidc-username-claim", "sub", "claim of the ID token that names the user");
    private static final ProtocolSetting<String> GROUPS_CLAIM =
            ProtocolSetting.text("oidc-groups-claim", "groups", "claim of the ID token that lists the groups");
    private static final ProtocolSetting<GroupRoles> ROLES = new ProtocolSetting<>(
            "oidc-roles", "", "roles of the provider's groups, as GROUP=ROLE,...", GroupRoles::parse);
    private static final ProtocolSetting<Duration> SESSION_TTL = ProtocolSetting.duration(
            "oidc-session-ttl", "8h", Duration.ofSeconds(1), "time for which a sign-in is valid");

    static final List<ProtocolSetting<?>> SETTINGS = List.of(
            ISSUER, CLIENT_ID, CLIENT_SECRET_FILE, CA_FILE, SCOPES, NAME_CLAIM, GROUPS_CLAIM, ROLES, SESSION_TTL);

    /// Returns the options, or null if single sign-on is off.
    ///
    /// @throws IOException if the settings are incomplete, or a file cannot be read
    static @Nullable ProviderOptions of(ProtocolSettings settings) throws IOException {
        boolean hasClient = !settings.get(CLIENT_ID).isEmpty();
        boolean hasRoles = !settings.get(ROLES).rules().isEmpty();
        boolean hasIssuer = !settings.get(ISSUER).isEmpty();
        if (hasIssuer != hasClient || hasIssuer != hasRoles) {
            throw new IOException(
                    "single sign-on needs --oidc-issuer, --oidc-client-id and --oidc-roles: set all three");
        }
        return !hasIssuer
                ? null
                : new ProviderOptions(
                        settings.get(ISSUER),
                        settings.get(CLIENT_ID),
                        readSecret(settings.get(CLIENT_SECRET_FILE)),
                        trusting(settings.get(CA_FILE)),
                        "openid," + settings.get(SCOPES),
                        settings.get(NAME_CLAIM),
                        settings.get(GROUPS_CLAIM),
                        settings.get(ROLES),
                        settings.get(SESSION_TTL));
    }

    private static String parseIssuer(String value) {
        try {
            if (value.isEmpty() || isProtected(new URI(value))) {
                return value;
            }
        } catch (URISyntaxException _) {
            // The exception below reports the invalid value.
        }
        throw new IllegalArgumentException("must be an https URL, or an http URL on loopback, not " + value);
    }

    /// Returns whether the responses of a URL are safe from attackers on the network.
    static boolean isProtected(@Nullable URI url) {
        return url != null
                && url.getHost() != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme())
                                && List.of("127.0.0.1", "[::1]", "localhost").contains(url.getHost())));
    }

    private static String readSecret(String file) throws IOException {
        try {
            return file.isEmpty() ? "" : Files.readString(Path.of(file)).strip();
        } catch (IOException e) {
            throw new IOException("cannot read --oidc-client-secret-file: " + e, e);
        }
    }

    private static SSLContext trusting(String file) throws IOException {
        try {
            if (file.isEmpty()) {
                return SSLContext.getDefault();
            }
            try (var in = Files.newInputStream(Path.of(file))) {
                var authorities = TrustedAuthorities.read(in);
                if (authorities.isEmpty()) {
                    throw new IOException(file + " has no certificate");
                }
                return TrustedAuthorities.context(authorities);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException("cannot read --oidc-ca-file: " + e, e);
        }
    }

    /// Returns a description without the client's secret.
    @Override
    public String toString() {
        return "ProviderOptions[" + issuer + "]";
    }
}
