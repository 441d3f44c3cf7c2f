package io.althing.server.config;

import io.althing.node.environment.Peer;
import io.althing.server.tls.TlsOptions;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a member.
///
/// @param clients the settings for the client ports; null if there is no certificate for them
/// @param peers the settings for connections between members; null if there is no certificate for
///     them
/// @param isCertificateLogin whether a client's certificate logs the client in as the user that it
///     names
public record ServerTlsOptions(
        @Nullable TlsOptions clients, @Nullable TlsOptions peers, boolean isCertificateLogin) {
    private static final int YEARS_MAX = 100;

    /// The TLS flags that exist in two versions, one for client connections and one for peer
    /// connections.
    private record ListenerFlags(
            String side,
            Setting listen,
            Setting certificate,
            Setting key,
            Setting authorities,
            Setting authenticate,
            Setting revoked,
            Setting self) {
        static final ListenerFlags CLIENTS = new ListenerFlags(
                "client",
                Setting.LISTEN_CLIENT_URLS,
                Setting.CERT_FILE,
                Setting.KEY_FILE,
                Setting.TRUSTED_CA_FILE,
                Setting.CLIENT_CERT_AUTH,
                Setting.CLIENT_CRL_FILE,
                Setting.AUTO_TLS);
        static final ListenerFlags PEERS = new ListenerFlags(
                "peer",
                Setting.LISTEN_PEER_URLS,
                Setting.PEER_CERT_FILE,
                Setting.PEER_KEY_FILE,
                Setting.PEER_TRUSTED_CA_FILE,
                Setting.PEER_CLIENT_CERT_AUTH,
                Setting.PEER_CRL_FILE,
                Setting.PEER_AUTO_TLS);
    }

    /// Parses the TLS settings.
    ///
    /// @param configErrors receives an error if settings contradict each other, or if an encrypted
    ///     URL lacks a setting that it needs
    static ServerTlsOptions of(
            Settings settings,
            Path directory,
            List<String> clientUrls,
            List<String> peerUrls,
            ConfigErrors configErrors) {
        TlsOptions.Protocols protocols =
                configErrors.parseOr(new TlsOptions.Protocols(List.of(), List.of()), () -> protocols(settings));
        TlsOptions clients = options(settings, ListenerFlags.CLIENTS, directory, clientUrls, protocols, configErrors);
        TlsOptions peers = options(settings, ListenerFlags.PEERS, directory, peerUrls, protocols, configErrors);
        boolean isLogin =
                clients != null && configErrors.parseOr(false, () -> settings.isTrue(Setting.CLIENT_CERT_AUTH));
        return new ServerTlsOptions(clients, peers, isLogin);
    }

    private static @Nullable TlsOptions options(
            Settings settings,
            ListenerFlags listenerFlags,
            Path directory,
            List<String> urls,
            TlsOptions.Protocols protocols,
            ConfigErrors configErrors) {
        int before = configErrors.size();
        TlsOptions.KeyFiles own =
                configErrors.parseOrNull(() -> pair(settings, listenerFlags.certificate, listenerFlags.key));
        TlsOptions.TrustOptions trustOptions = configErrors.parseOrNull(() -> admission(settings, listenerFlags));
        // Check combinations of settings only if each setting is valid by itself.
        return configErrors.size() > before
                ? null
                : configErrors.parseOrNull(
                        () -> options(settings, listenerFlags, directory, urls, protocols, own, trustOptions));
    }

    private static @Nullable TlsOptions options(
            Settings settings,
            ListenerFlags listenerFlags,
            Path directory,
            List<String> urls,
            TlsOptions.Protocols protocols,
            TlsOptions.@Nullable KeyFiles own,
            TlsOptions.@Nullable TrustOptions trustOptions)
            throws UsageException {
        if (own != null) {
            if (listenerFlags.equals(ListenerFlags.PEERS) && trustOptions == null) {
                throw new UsageException("--peer-cert-file needs --peer-trusted-ca-file: without it members "
                        + "would accept connections from anyone (--peer-auto-tls allows that)");
            }
            if (listenerFlags.equals(ListenerFlags.PEERS)
                    && settings.isTrue(listenerFlags.authenticate)
                    && urls.stream().noneMatch(url -> Peer.Endpoint.of(url).isEncrypted())) {
                throw new UsageException(
                        "--peer-client-cert-auth has no effect without TLS: give https URLs in --listen-peer-urls");
            }
            TlsOptions.KeyFiles dialling = pair(settings, Setting.PEER_CLIENT_CERT_FILE, Setting.PEER_CLIENT_KEY_FILE);
            return new TlsOptions(
                    own,
                    listenerFlags.equals(ListenerFlags.PEERS) && dialling != null ? dialling : own,
                    trustOptions,
                    null,
                    protocols);
        }
        if (settings.isTrue(listenerFlags.self)) {
            if (trustOptions != null && listenerFlags.equals(ListenerFlags.PEERS)) {
                throw new UsageException("--peer-trusted-ca-file with --peer-auto-tls: members that sign their own "
                        + "certificates have none from an authority; give --peer-cert-file and --peer-key-file");
            }
            Path fixtures = directory.resolve("fixtures").resolve(listenerFlags.side);
            TlsOptions.KeyFiles made =
                    new TlsOptions.KeyFiles(fixtures.resolve("cert.pem"), fixtures.resolve("key.pem"));
            return new TlsOptions(made, made, trustOptions, selfSigning(settings, urls), protocols);
        }
        for (String url : urls) {
            if (Peer.Endpoint.of(url).isEncrypted()) {
                throw new UsageException(
                        "--" + listenerFlags.listen.flag + " has " + url + ": give --" + listenerFlags.certificate.flag
                                + " and --" + listenerFlags.key.flag + ", or --" + listenerFlags.self.flag);
            }
        }
        if (settings.isTrue(listenerFlags.authenticate)) {
            throw new UsageException("--" + listenerFlags.authenticate.flag + " has no effect without TLS: give --"
                    + listenerFlags.certificate.flag + " and --" + listenerFlags.key.flag + ", and https URLs in --"
                    + listenerFlags.listen.flag);
        }
        return null;
    }

    private static TlsOptions.@Nullable KeyFiles pair(Settings settings, Setting certificate, Setting key)
            throws UsageException {
        String first = settings.value(certificate);
        String second = settings.value(key);
        if (first.isEmpty() != second.isEmpty()) {
            throw new UsageException("--" + certificate.flag + " and --" + key.flag + " belong together: give both");
        }
        return first.isEmpty()
                ? null
                : new TlsOptions.KeyFiles(Settings.path(certificate, first), Settings.path(key, second));
    }

    private static TlsOptions.@Nullable TrustOptions admission(Settings settings, ListenerFlags listenerFlags)
            throws UsageException {
        String authorities = settings.value(listenerFlags.authorities);
        String revoked = settings.value(listenerFlags.revoked);
        boolean isPeer = listenerFlags.equals(ListenerFlags.PEERS);
        Setting hostRow = isPeer ? Setting.PEER_CERT_ALLOWED_HOSTNAME : Setting.CLIENT_CERT_ALLOWED_HOSTNAME;
        List<String> hosts = settings.list(hostRow);
        List<String> names = isPeer ? settings.list(Setting.PEER_CERT_ALLOWED_CN) : List.of();
        if (!hosts.isEmpty() && !names.isEmpty()) {
            throw new UsageException("--peer-cert-allowed-cn and --peer-cert-allowed-hostname exclude each other");
        }
        if (authorities.isEmpty()) {
            if (settings.isTrue(listenerFlags.authenticate)
                    || !revoked.isEmpty()
                    || !hosts.isEmpty()
                    || !names.isEmpty()) {
                throw new UsageException("--" + listenerFlags.authorities.flag
                        + " is missing: it names the authorities whose certificates are accepted");
            }
            return null;
        }
        return new TlsOptions.TrustOptions(
                Settings.path(listenerFlags.authorities, authorities),
                revoked.isEmpty() ? null : Settings.path(listenerFlags.revoked, revoked),
                names,
                hosts,
                isPeer && !settings.isTrue(Setting.PEER_SKIP_CLIENT_SAN_VERIFICATION));
    }

    private static TlsOptions.SelfSigning selfSigning(Settings settings, List<String> urls) throws UsageException {
        String value = settings.value(Setting.SELF_SIGNED_CERT_VALIDITY);
        int years;
        try {
            years = Integer.parseInt(value);
        } catch (NumberFormatException _) {
            years = 0;
        }
        if (years < 1 || years > YEARS_MAX) {
            throw new UsageException(
                    "--self-signed-cert-validity must be a number of years from 1 to " + YEARS_MAX + ", not " + value);
        }
        List<String> hosts = urls.stream()
                .map(url -> Peer.Endpoint.of(url).host())
                .distinct()
                .toList();
        return new TlsOptions.SelfSigning(years, hosts);
    }

    private static TlsOptions.Protocols protocols(Settings settings) throws UsageException {
        int min = version(settings, Setting.TLS_MIN_VERSION, 2);
        int max = version(settings, Setting.TLS_MAX_VERSION, 3);
        if (min > max) {
            throw new UsageException("--tls-min-version TLS1." + min + " is above --tls-max-version TLS1." + max);
        }
        List<String> suites = settings.list(Setting.CIPHER_SUITES).stream()
                .map(ServerTlsOptions::suite)
                .toList();
        if (min > 2 && !suites.isEmpty()) {
            throw new UsageException("--cipher-suites is for TLS 1.2, which --tls-min-version TLS1.3 rules out");
        }
        checkOffered(suites);
        List<String> versions = min == max ? List.of("TLSv1." + min) : List.of("TLSv1.3", "TLSv1.2");
        return new TlsOptions.Protocols(versions, suites);
    }

    private static void checkOffered(List<String> suites) throws UsageException {
        if (suites.isEmpty()) {
            return;
        }
        try {
            List<String> offered =
                    List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
            for (String suite : suites) {
                if (!offered.contains(suite)) {
                    throw new UsageException("--cipher-suites has " + suite + ", which is unknown or insecure; "
                            + "supported are " + offered);
                }
            }
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    /// Returns the IANA name of a cipher suite. Go, and therefore etcd, also accepts the two
    /// ChaCha20 suites without their suffix `_SHA256`.
    private static String suite(String name) {
        return name.endsWith("_WITH_CHACHA20_POLY1305") ? name + "_SHA256" : name;
    }

    private static int version(Settings settings, Setting setting, int usual) throws UsageException {
        String value = settings.value(setting);
        return switch (value) {
            case "" -> usual;
            case "TLS1.2" -> 2;
            case "TLS1.3" -> 3;
            default -> throw new UsageException("--" + setting.flag + " must be TLS1.2 or TLS1.3, not " + value);
        };
    }
}
