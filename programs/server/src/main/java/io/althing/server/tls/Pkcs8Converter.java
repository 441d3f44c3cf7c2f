package io.althing.server.tls;

import java.io.IOException;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/// Converts keys from the older formats that openssl and cfssl still write by default to the
/// formats that Java reads. It is separate from [Pem], so that Bouncy Castle is loaded only for
/// such keys.
final class Pkcs8Converter {
    private static final AlgorithmIdentifier RSA =
            new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);

    private Pkcs8Converter() {}

    /// Converts an RSA private key from PKCS#1 to PKCS#8.
    ///
    /// @throws IllegalArgumentException if the bytes are not such a key
    static byte[] rsa(byte[] pkcs1) throws IOException {
        return new PrivateKeyInfo(RSA, RSAPrivateKey.getInstance(pkcs1)).getEncoded();
    }

    /// Converts an elliptic-curve private key from SEC 1 to PKCS#8.
    ///
    /// @throws IllegalArgumentException if the bytes are not such a key, or the key does not name
    ///     its curve
    static byte[] ec(byte[] sec1) throws IOException {
        ECPrivateKey key = ECPrivateKey.getInstance(sec1);
        ASN1Object curve = key.getParametersObject();
        if (curve == null) {
            throw new IllegalArgumentException("it does not name its curve");
        }
        return new PrivateKeyInfo(new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve), key).getEncoded();
    }

    /// Converts an RSA public key from PKCS#1 to X.509.
    ///
    /// @throws IllegalArgumentException if the bytes are not such a key
    static byte[] rsaPublic(byte[] pkcs1) throws IOException {
        return new SubjectPublicKeyInfo(RSA, RSAPublicKey.getInstance(pkcs1)).getEncoded();
    }
}
