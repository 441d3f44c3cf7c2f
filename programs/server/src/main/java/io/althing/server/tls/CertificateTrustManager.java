package io.althing.server.tls;

import io.althing.platform.settings.TrustedAuthorities;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Verifies the certificate of the other side. It applies Java's standard checks first, and then
/// the operator's rules: revocation lists, allowed names and the source address.
final class CertificateTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;
    private final TlsOptions.TrustOptions trustOptions;
    private final RevocationLists revocationLists;

    private CertificateTrustManager(
            X509ExtendedTrustManager standard, TlsOptions.TrustOptions trustOptions, RevocationLists revocationLists) {
        this.delegate = standard;
        this.trustOptions = trustOptions;
        this.revocationLists = revocationLists;
    }

    static CertificateTrustManager read(TlsOptions.TrustOptions trustOptions) throws IOException {
        RevocationLists revocationLists =
                trustOptions.revoked() == null ? RevocationLists.NONE : RevocationLists.read(trustOptions.revoked());
        return new CertificateTrustManager(
                standard(Pem.certificates(trustOptions.authorities())), trustOptions, revocationLists);
    }

    private static X509ExtendedTrustManager standard(List<X509Certificate> authorities) throws IOException {
        try {
            return TrustedAuthorities.manager(authorities);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("certificates in memory cannot be used", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            delegate.checkClientTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw explain(chain[0], e);
        }
        checkNames(chain);
        checkAddress(chain[0], engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            delegate.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw explain(chain[0], e);
        }
        checkNames(chain);
    }

    private void checkAddress(X509Certificate certificate, SSLEngine engine) throws CertificateException {
        if (trustOptions.isAddressChecked()) {
            InetAddress remote = InetAddress.ofLiteral(engine.getPeerHost());
            if (!CertificateNames.of(certificate).mayComeFrom(remote)) {
                throw new CertificateException("the certificate of " + name(certificate) + " is not for "
                        + remote.getHostAddress() + ", where it comes from");
            }
        }
    }

    private void checkNames(X509Certificate[] chain) throws CertificateException {
        revocationLists.check(chain);
        CertificateNames names = CertificateNames.of(chain[0]);
        if (!trustOptions.commonNames().isEmpty() && !trustOptions.commonNames().contains(names.commonName())) {
            throw new CertificateException(
                    "the common name of " + name(chain[0]) + " is none of " + trustOptions.commonNames());
        }
        if (!trustOptions.hosts().isEmpty() && trustOptions.hosts().stream().noneMatch(names::isFor)) {
            throw new CertificateException(
                    "the certificate of " + name(chain[0]) + " is for none of " + trustOptions.hosts());
        }
    }

    /// Returns an exception whose message explains Java's verification error in terms that an
    /// operator understands.
    private CertificateException explain(X509Certificate certificate, CertificateException original) {
        Throwable cause = original;
        while (cause != null) {
            if (cause instanceof CertificateExpiredException) {
                return new CertificateException(
                        "the certificate of " + name(certificate) + " or of its authority has expired", original);
            }
            if (cause instanceof CertificateNotYetValidException) {
                return new CertificateException(
                        "the certificate of " + name(certificate) + " or of its authority is not valid yet", original);
            }
            // The certificate is signed by an unknown authority, or by an authority that only has the same name as
            // a trusted one.
            if (cause instanceof CertPathValidatorException path && path.getReason() == BasicReason.INVALID_SIGNATURE
                    || cause instanceof CertPathBuilderException) {
                return new CertificateException(
                        "the certificate of " + name(certificate) + " is signed by no authority in "
                                + trustOptions.authorities(),
                        original);
            }
            cause = cause.getCause();
        }
        return new CertificateException(
                "the certificate of " + name(certificate) + " is refused: " + original.getMessage(), original);
    }

    private static String name(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return subject.isEmpty() ? "an empty subject" : subject;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }

    // The methods below always fail: without an SSLEngine there is no address to check. Althing does not call them.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a certificate cannot be verified without its SSLEngine");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a certificate cannot be verified without its SSLEngine");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw new CertificateException("a certificate cannot be verified without its SSLEngine");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw new CertificateException("a certificate cannot be verified without its SSLEngine");
    }
}
