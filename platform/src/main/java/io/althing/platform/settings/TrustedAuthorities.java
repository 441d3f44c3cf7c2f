package io.althing.platform.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Sets up TLS for a client that trusts only the certificate authorities of its settings.
public final class TrustedAuthorities {
    private TrustedAuthorities() {}

    public static Collection<? extends Certificate> read(InputStream pem) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(pem);
    }

    public static SSLContext context(Collection<? extends Certificate> authorities)
            throws GeneralSecurityException, IOException {
        var context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {manager(authorities)}, null);
        return context;
    }

    /// Trusts all authorities in a PEM file. gRPC's own reader would keep only the last of several
    /// authorities with the same name.
    public static X509ExtendedTrustManager manager(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return manager(read(in));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " has no valid certificates", e);
        }
    }

    public static X509ExtendedTrustManager manager(Collection<? extends Certificate> authorities)
            throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate each : authorities) {
            store.setCertificateEntry("authority-" + store.size(), each);
        }
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
    }
}
