package io.althing.server.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Period;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;

/// A new certificate authority (CA) that signs the certificates of one cluster's members. All files
/// are written as PEM, and only their owner can read them.
public final class CertificateAuthority {
    public static final Period MEMBER_VALIDITY = Period.ofYears(5);

    private static final Period VALIDITY = Period.ofYears(10);
    private static final X500Name NAME = new X500Name("CN=Althing authority");

    private final KeyPair keys = Certificates.newKeys();
    private final X509CertificateHolder certificate;

    public CertificateAuthority() throws IOException {
        certificate = Certificates.sign(
                Certificates.builder(NAME, NAME, keys.getPublic(), VALIDITY)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier())
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                keys);
    }

    /// RFC 5280 requires this identifier in the certificate of a CA and in those that it issues.
    /// Strict clients reject certificates without it, and `openssl` needs it to issue further ones.
    private SubjectKeyIdentifier keyIdentifier() {
        return new BcX509ExtensionUtils()
                .createSubjectKeyIdentifier(
                        SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
    }

    public void writeCertificate(Path file) throws IOException {
        Certificates.write(certificate, file);
    }

    public void writeKey(Path file) throws IOException {
        Certificates.write(keys.getPrivate(), file);
    }

    /// Writes a new key and a certificate with which a member can accept and open connections.
    ///
    /// @param hosts the host names and IP addresses at which others reach the member
    public void issue(String member, List<String> hosts, Path certificateFile, Path keyFile) throws IOException {
        KeyPair memberKeys = Certificates.newKeys();
        var builder = Certificates.builder(NAME, new X500Name("CN=" + member), memberKeys.getPublic(), MEMBER_VALIDITY)
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new AuthorityKeyIdentifier(keyIdentifier().getKeyIdentifier()));
        Certificates.write(memberKeys.getPrivate(), keyFile);
        Certificates.write(Certificates.sign(Certificates.forMember(builder, hosts), keys), certificateFile);
    }
}
