package io.althing.protocol.rocketmq.client;

import io.althing.platform.authentication.AccessTokens;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Digests;
import io.althing.store.module.ClusterTime;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes the secrets with which clients sign their requests, and verifies signatures. No secret
/// is stored. It is derived from the hash of the user's password, so it changes whenever the
/// password changes. Each token of the user is a valid secret too.
public final class SigningSecrets {
    private static final String SECRETS = "HmacSHA256";
    private static final String SIGNATURES = "HmacSHA1";
    private static final int SECRET_BYTES = 16;

    private SigningSecrets() {}

    /// Returns the signing secret of a user, who must have a password.
    public static String secretOf(User user) {
        byte[] secret = mac(SECRETS, utf8(user.passwordHash()), utf8("rocketmq access key of " + user.name()));
        return HexFormat.of().formatHex(secret, 0, SECRET_BYTES);
    }

    /// Returns the caller who has signed a text, or null if the signature is not valid.
    static @Nullable Caller signer(@Nullable User user, ClusterTime now, String text, String signature) {
        byte[] given = signature.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
        return signer(
                user,
                now,
                key -> MessageDigest.isEqual(
                        HexFormat.of()
                                .formatHex(mac(SIGNATURES, key, utf8(text)))
                                .getBytes(StandardCharsets.US_ASCII),
                        given));
    }

    /// Returns the caller who has signed the bytes of a request, or null if the signature is not
    /// valid. Classic clients sign the whole request, and send the signature in Base64.
    public static @Nullable Caller signerInBase64(
            @Nullable User user, ClusterTime now, byte[] request, String signature) {
        byte[] given = signature.getBytes(StandardCharsets.US_ASCII);
        return signer(
                user,
                now,
                key -> MessageDigest.isEqual(Base64.getEncoder().encode(mac(SIGNATURES, key, request)), given));
    }

    private static @Nullable Caller signer(@Nullable User user, ClusterTime now, Predicate<byte[]> isSignedWith) {
        if (user == null) {
            return null;
        }
        return user.hasPassword() && isSignedWith.test(utf8(secretOf(user)))
                ? Caller.loggedIn(user, 0)
                : AccessTokens.signer(user, now, isSignedWith);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] mac(String algorithm, byte[] key, byte[] signed) {
        var mac = Digests.hmac(algorithm, key);
        return mac.doFinal(signed);
    }
}
