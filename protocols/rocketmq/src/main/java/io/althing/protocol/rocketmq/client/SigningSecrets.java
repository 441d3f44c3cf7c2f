package io.althing.protocol.rocketmq.client;

import io.althing.store.auth.User;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Computes the secrets with which clients sign their requests, and verifies signatures. No secret
/// is stored. It is derived from the hash of the user's password, so it changes whenever the
/// password changes.
public final class SigningSecrets {
    private static final String SECRETS = "HmacSHA256";
    private static final String SIGNATURES = "HmacSHA1";
    private static final int SECRET_BYTES = 16;

    private SigningSecrets() {}

    /// Returns the signing secret of a user, who must have a password.
    public static String secretOf(User user) {
        byte[] secret = mac(SECRETS, user.passwordHash(), "rocketmq access key of " + user.name());
        return HexFormat.of().formatHex(secret, 0, SECRET_BYTES);
    }

    static boolean isSigned(String secret, String text, String signature) {
        byte[] expected =
                HexFormat.of().formatHex(mac(SIGNATURES, secret, text)).getBytes(StandardCharsets.US_ASCII);
        return MessageDigest.isEqual(
                expected, signature.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII));
    }

    /// Returns whether a Base64 signature is valid for the request bytes. Classic clients sign the
    /// whole request in this way.
    public static boolean isSignedInBase64(String secret, byte[] request, String signature) {
        byte[] expected = Base64.getEncoder().encode(mac(SIGNATURES, secret, request));
        return MessageDigest.isEqual(expected, signature.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] mac(String algorithm, String key, String text) {
        return mac(algorithm, key, text.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] mac(String algorithm, String key, byte[] signed) {
        try {
            var mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), algorithm));
            return mac.doFinal(signed);
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new IllegalStateException("every Java has " + algorithm, e);
        }
    }
}
