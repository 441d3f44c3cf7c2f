package io.althing.platform.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.spec.SecretKeySpec;

/// Converts between page tokens and the key of the row after which a list continues. If the caller
/// may not read that row, the key is encrypted ("sealed") with AES-GCM, so that the token does not
/// reveal it. The nonce is derived from the secret and the key, so no random numbers are needed.
public final class PageTokens {
    @Limit(
            of = "rows that one page of a list examines",
            per = Limit.Per.REQUEST,
            beyond = "the page is shorter, and has a token for the next")
    public static final int SCAN_MAX = 10_000;

    /// The prefix of a sealed token. It cannot occur in a plain token, which is Base64.
    private static final String SEALED = "~";

    /// Keys are padded to a multiple of this size before encryption, so that a token also hides the
    /// length of a name.
    private static final int BLOCK_BYTES = 128;

    private PageTokens() {}

    static String plain(Bytes key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key.array());
    }

    /// Returns an encrypted token for a key.
    ///
    /// @param secret the secret from [io.althing.store.module.KeyspaceView#secret]
    public static String sealed(Bytes key, Bytes secret) {
        byte[] content = new ByteWriter(BLOCK_BYTES).writeBytes(key).toByteArray();
        byte[] padded = Arrays.copyOf(content, Math.ceilDiv(content.length, BLOCK_BYTES) * BLOCK_BYTES);
        byte[] nonce = Arrays.copyOf(derive("page nonce", secret, key), AesGcm.NONCE_BYTES);
        return SEALED + plain(Bytes.wrap(AesGcm.seal(cipherKey(secret), "", nonce, padded)));
    }

    /// Returns the key that a plain or sealed token stands for.
    ///
    /// @throws IllegalArgumentException if the token is malformed, or was sealed with another
    ///     secret
    public static Bytes keyOf(String token, Bytes secret) {
        if (!token.startsWith(SEALED)) {
            return Bytes.wrap(Base64.getUrlDecoder().decode(token));
        }
        byte[] bytes = Base64.getUrlDecoder().decode(token.substring(SEALED.length()));
        if (bytes.length < AesGcm.NONCE_BYTES + BLOCK_BYTES) {
            throw new IllegalArgumentException("a sealed token is longer");
        }
        try {
            return new ByteReader(AesGcm.open(cipherKey(secret), "", bytes)).readBytes();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the token was not sealed with this secret", e);
        }
    }

    private static byte[] derive(String purpose, Bytes secret, Bytes input) {
        var parts = new ByteWriter(BLOCK_BYTES).writeText(purpose).writeBytes(secret);
        return Digests.sha256().digest(parts.writeBytes(input).toByteArray());
    }

    private static SecretKeySpec cipherKey(Bytes secret) {
        return new SecretKeySpec(derive("page key", secret, Bytes.EMPTY), "AES");
    }
}
