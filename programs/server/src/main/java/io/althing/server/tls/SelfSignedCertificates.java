package io.althing.server.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.time.Instant;
import java.time.Period;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509CertificateHolder;

/// Generates self-signed certificates. They let a member encrypt connections, but do not prove its
/// identity.
final class SelfSignedCertificates {
    private static final System.Logger LOG = System.getLogger(SelfSignedCertificates.class.getName());
    private static final int DAYS_PER_YEAR = 365;

    private SelfSignedCertificates() {}

    /// Generates a key and a certificate if one of the files is missing or the certificate has
    /// expired.
    static void createIfMissing(TlsOptions.KeyFiles files, TlsOptions.SelfSigning wanted) throws IOException {
        if (Files.exists(files.key()) && Files.exists(files.certificate())) {
            Date end = Pem.certificates(files.certificate()).getFirst().getNotAfter();
            if (Instant.now().isBefore(end.toInstant())) {
                return;
            }
        }
        KeyPair keys = Certificates.newKeys();
        var name = new X500Name("O=althing");
        var builder = Certificates.builder(
                name, name, keys.getPublic(), Period.ofDays(DAYS_PER_YEAR).multipliedBy(wanted.years()));
        X509CertificateHolder certificate = Certificates.sign(Certificates.forMember(builder, wanted.hosts()), keys);
        Certificates.write(keys.getPrivate(), files.key());
        Certificates.write(certificate, files.certificate());
        LOG.log(
                System.Logger.Level.WARNING,
                "event=certificate_self_signed file={0} ends={1} note=\"it encrypts, without authentication\"",
                files.certificate(),
                certificate.getNotAfter().toInstant());
    }
}
