package io.althing.server.tls;

import io.althing.cli.terminal.PrivateFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Helper methods that create keys and certificates, for self-signed certificates and for `ctl
/// init`.
final class Certificates {
    private static final int SERIAL_BITS = 127;

    private Certificates() {}

    static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java can create keys on the curve P-256", e);
        }
    }

    /// Returns a builder for a certificate. Its validity starts an hour ago, because the clock of
    /// another machine may be behind.
    @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates.
    static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, PublicKey key, Period validity) {
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE),
                Date.from(now.minusHours(1).toInstant()),
                Date.from(now.plus(validity).toInstant()),
                subject,
                key);
    }

    /// Adds the extensions that make a certificate valid for these hosts, as both a server and a
    /// client certificate.
    static X509v3CertificateBuilder forMember(X509v3CertificateBuilder builder, List<String> hosts) throws IOException {
        GeneralName[] names = hosts.stream().map(Certificates::host).toArray(GeneralName[]::new);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        return builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(
                        Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }

    private static GeneralName host(String host) {
        try {
            return new GeneralName(
                    GeneralName.iPAddress, InetAddress.ofLiteral(host).getHostAddress());
        } catch (IllegalArgumentException _) {
            return new GeneralName(GeneralName.dNSName, host);
        }
    }

    static X509CertificateHolder sign(X509v3CertificateBuilder builder, KeyPair issuer) {
        try {
            return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.getPrivate()));
        } catch (OperatorCreationException e) {
            throw new IllegalStateException("every Java can sign with ECDSA", e);
        }
    }

    static void write(X509CertificateHolder certificate, Path file) throws IOException {
        writePem("CERTIFICATE", certificate.getEncoded(), file);
    }

    static void write(PrivateKey key, Path file) throws IOException {
        writePem("PRIVATE KEY", key.getEncoded(), file);
    }

    private static void writePem(String type, byte[] content, Path file) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        PrivateFiles.write(file, "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n");
    }
}
