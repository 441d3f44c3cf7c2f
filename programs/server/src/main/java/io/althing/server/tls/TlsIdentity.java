package io.althing.server.tls;

import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// A private key and its certificate chain. The chain starts with the key's own certificate,
/// followed by the intermediate authorities.
record TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    private static final System.Logger LOG = System.getLogger(TlsIdentity.class.getName());

    /// Reads a key and its certificate chain. Logs a warning if the certificate has expired.
    ///
    /// @throws IOException if the files cannot be read, or the key does not match the certificate
    static TlsIdentity read(TlsOptions.KeyFiles files) throws IOException {
        TlsIdentity tlsIdentity = new TlsIdentity(Pem.privateKey(files.key()), Pem.certificates(files.certificate()));
        X509Certificate own = tlsIdentity.chain.getFirst();
        if (!Pem.isKeyPair(own.getPublicKey(), tlsIdentity.key)) {
            throw new IOException(
                    "the key in " + files.key() + " does not belong to the certificate in " + files.certificate());
        }
        if (Instant.now().isAfter(own.getNotAfter().toInstant())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=certificate_expired file={0} ended={1} note=\"clients and peers refuse it; renew it\"",
                    files.certificate(),
                    own.getNotAfter().toInstant());
        }
        return tlsIdentity;
    }
}
