package io.althing.server.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The certificate revocation lists (CRLs) from a file. Their signatures are not verified, because
/// the operator provides the file.
///
/// As in etcd, an expired list stays in use, and a warning is logged. Rejecting all certificates
/// would turn a forgotten renewal into an outage, and ignoring the list would accept revoked
/// certificates.
record RevocationLists(List<X509CRL> lists) {
    static final RevocationLists NONE = new RevocationLists(List.of());
    private static final System.Logger LOG = System.getLogger(RevocationLists.class.getName());

    RevocationLists {
        lists = List.copyOf(lists);
    }

    /// Reads the revocation lists from a DER or PEM file.
    static RevocationLists read(Path file) throws IOException {
        List<X509CRL> lists = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (CRL each : factory.generateCRLs(new ByteArrayInputStream(Pem.file(file)))) {
                lists.add((X509CRL) each);
            }
        } catch (CertificateException | CRLException e) {
            throw new IOException(file + " holds no list of revoked certificates: " + e.getMessage(), e);
        }
        if (lists.isEmpty()) {
            throw new IOException(file + " holds no list of revoked certificates (-----BEGIN X509 CRL-----)");
        }
        for (X509CRL list : lists) {
            if (list.getNextUpdate() != null
                    && Instant.now().isAfter(list.getNextUpdate().toInstant())) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=revocations_outdated file={0} ended={1} note=\"it is still used; get a newer list\"",
                        file,
                        list.getNextUpdate().toInstant());
            }
        }
        return new RevocationLists(lists);
    }

    /// Checks that no certificate in a chain is revoked.
    ///
    /// @param chain a certificate, followed by those certificates of its authorities that the other
    ///     side has sent
    /// @throws CertificateException if a certificate is revoked
    void check(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            if (lists.stream().anyMatch(list -> list.isRevoked(certificate))) {
                throw new CertificateException("the certificate with serial number "
                        + certificate.getSerialNumber().toString(16) + " has been revoked");
            }
        }
    }
}
