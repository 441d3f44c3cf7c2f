package io.althing.client;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// The TLS configuration of a client: the certificate authorities that it trusts, and optionally
/// its own certificate. Instances are immutable. Files must be in PEM format, and are read when the
/// client connects.
public final class Tls {
    private static final Tls SYSTEM = new Tls(null, null, null, null, List.of(), List.of());

    private final @Nullable Path authority;
    private final @Nullable Path certificate;
    private final @Nullable Path key;
    private final @Nullable String hostName;
    private final List<KeyManager> keyManagers;
    private final List<TrustManager> trustManagers;

    private Tls(
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String hostName,
            List<KeyManager> keyManagers,
            List<TrustManager> trustManagers) {
        this.authority = authority;
        this.certificate = certificate;
        this.key = key;
        this.hostName = hostName;
        this.keyManagers = List.copyOf(keyManagers);
        this.trustManagers = List.copyOf(trustManagers);
    }

    /// Trusts the certificate authorities of the JDK.
    public static Tls system() {
        return SYSTEM;
    }

    /// Trusts only the certificate authorities in this file.
    public static Tls trusting(Path authorities) {
        return new Tls(authorities, null, null, null, List.of(), List.of());
    }

    /// Uses the given key managers and trust managers, for applications that do not keep
    /// certificates in PEM files.
    ///
    /// @param keys the key managers; empty if the members require no client certificate
    /// @param trust the trust managers; empty to trust the JDK's certificate authorities
    public static Tls managedBy(List<KeyManager> keys, List<TrustManager> trust) {
        return new Tls(null, null, null, null, keys, trust);
    }

    /// Presents a client certificate to members that require one.
    ///
    /// @param privateKey in PKCS#8, unencrypted
    public Tls withCertificate(Path chain, Path privateKey) {
        return new Tls(authority, chain, privateKey, hostName, List.of(), trustManagers);
    }

    /// Checks members' certificates against this name instead of the endpoint's host.
    public Tls expectHostName(String name) {
        return new Tls(authority, certificate, key, name, keyManagers, trustManagers);
    }

    @Nullable
    String hostName() {
        return hostName;
    }

    ChannelCredentials credentials() {
        TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
        try {
            if (authority != null) {
                builder.trustManager(trustManagersOf(authority));
            } else if (!trustManagers.isEmpty()) {
                builder.trustManager(trustManagers.toArray(TrustManager[]::new));
            }
            if (certificate != null && key != null) {
                builder.keyManager(certificate.toFile(), key.toFile());
            } else if (!keyManagers.isEmpty()) {
                builder.keyManager(keyManagers.toArray(KeyManager[]::new));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read the TLS files; authorities: " + authority + ", certificate: " + certificate + ", key: "
                            + key,
                    e);
        }
        return builder.build();
    }

    /// gRPC can read the file itself, but then keeps only the last of several authorities with the
    /// same name. All authorities from `ctl init` have the same name.
    private static TrustManager[] trustManagersOf(Path authorities) throws IOException {
        try (InputStream in = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " has no valid certificates", e);
        }
    }
}
