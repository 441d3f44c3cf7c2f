package io.althing.server.tls;

import java.io.IOException;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;

/// Derives the public key from a private key. Java itself can do this only for RSA.
final class PublicKeyDerivation {
    private PublicKeyDerivation() {}

    /// Returns the public key in X.509 format.
    ///
    /// @param pkcs8 the private key in PKCS#8 format
    static byte[] of(byte[] pkcs8) throws IOException {
        AsymmetricKeyParameter own = PrivateKeyFactory.createKey(pkcs8);
        AsymmetricKeyParameter known = switch (own) {
            case RSAPrivateCrtKeyParameters rsa ->
                new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
            case ECPrivateKeyParameters ec ->
                new ECPublicKeyParameters(
                        ec.getParameters().getG().multiply(ec.getD()).normalize(), ec.getParameters());
            case Ed25519PrivateKeyParameters ed -> ed.generatePublicKey();
            default -> throw new IOException("its public key cannot be computed: give the public key too");
        };
        return SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(known).getEncoded();
    }
}
