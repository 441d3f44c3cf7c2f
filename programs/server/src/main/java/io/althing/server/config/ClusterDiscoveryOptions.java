package io.althing.server.config;

import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.node.environment.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options for discovery: the initial members of a new cluster find each other through another
/// cluster that serves etcd's API.
///
/// @param endpoints the addresses of that other cluster
/// @param token the name under which the members of the new cluster register
/// @param client the TLS and login options for the connection to the other cluster
public record ClusterDiscoveryOptions(List<String> endpoints, String token, AlthingOptions client) {
    public ClusterDiscoveryOptions {
        endpoints = List.copyOf(endpoints);
    }

    /// Parses the discovery settings. Returns null if `--discovery-endpoints` is not set.
    static @Nullable ClusterDiscoveryOptions of(Settings settings, List<String> endpoints) throws UsageException {
        String token = settings.value(Setting.DISCOVERY_TOKEN);
        if (endpoints.isEmpty() != token.isEmpty()) {
            throw new UsageException("--discovery-endpoints and --discovery-token belong together: give both");
        }
        if (endpoints.isEmpty()) {
            return null;
        }
        if (!settings.value(Setting.INITIAL_CLUSTER).isEmpty()) {
            throw new UsageException(
                    "--initial-cluster and --discovery-endpoints both name the initial members: give" + " one of them");
        }
        checkEncrypted(settings, endpoints);
        return new ClusterDiscoveryOptions(endpoints, token, client(settings));
    }

    /// Rejects an endpoint without TLS if another setting asks for TLS.
    private static void checkEncrypted(Settings settings, List<String> endpoints) throws UsageException {
        boolean wantsTls =
                EtcdOnlyFlags.isFalse(settings.ignoredFlags().getOrDefault("discovery-insecure-transport", "true"))
                        || !settings.value(Setting.DISCOVERY_CACERT).isEmpty()
                        || !settings.value(Setting.DISCOVERY_CERT).isEmpty();
        for (String endpoint : endpoints) {
            if (wantsTls && !Peer.Endpoint.of(endpoint).isEncrypted()) {
                throw new UsageException("--discovery-endpoints: " + endpoint + " does not use TLS: give an https URL,"
                        + " or remove --discovery-cacert, --discovery-cert and --discovery-insecure-transport=false");
            }
        }
    }

    private static AlthingOptions client(Settings settings) throws UsageException {
        String authorities = settings.value(Setting.DISCOVERY_CACERT);
        String certificate = settings.value(Setting.DISCOVERY_CERT);
        String key = settings.value(Setting.DISCOVERY_KEY);
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new UsageException("--discovery-cert and --discovery-key belong together: give both");
        }
        Tls tls = authorities.isEmpty()
                ? Tls.system()
                : Tls.trusting(Settings.path(Setting.DISCOVERY_CACERT, authorities));
        if (!certificate.isEmpty()) {
            tls = tls.withCertificate(
                    Settings.path(Setting.DISCOVERY_CERT, certificate), Settings.path(Setting.DISCOVERY_KEY, key));
        }
        // Connect only at the first call, because the discovery cluster may start later than this member.
        AlthingOptions options = AlthingOptions.defaults().lazily().tls(tls);
        // As in etcd, the user may be given as NAME:PASSWORD. --discovery-password takes precedence.
        String[] user = settings.value(Setting.DISCOVERY_USER).split(":", 2);
        String password = settings.value(Setting.DISCOVERY_PASSWORD);
        return user[0].isEmpty()
                ? options
                : options.allowPlaintextLogin()
                        .login(user[0], password.isEmpty() && user.length == 2 ? user[1] : password);
    }
}
