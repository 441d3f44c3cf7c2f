package io.althing.platform.authentication;

import io.althing.platform.error.RequestErrors;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import io.althing.store.module.ClusterTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Issues and verifies tokens that are signed with a secret key of the cluster, so that every
/// member can verify them. A token contains the user's name, the revision of the user's password,
/// and its expiry. After a login with an access token, the id of that token, which is negative,
/// takes the place of the revision.
///
/// Unlike etcd's simple tokens, these tokens need no memory and remain valid after restarts. Like
/// etcd's JWTs, they are not extended by use. A token becomes invalid when the password changes,
/// the user is deleted, or authentication is disabled.
public final class HmacTokenProvider implements TokenProvider {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 32;

    /// The offset of the user's name in a token. The expiry and the revision of the password come
    /// before the name, and the signature follows it.
    private static final int NAME_AT = 2 * Long.BYTES;

    private final Supplier<ClusterTime> clock;
    private final Duration life;

    public HmacTokenProvider(Supplier<ClusterTime> clock, Duration life) {
        this.clock = clock;
        this.life = life;
    }

    @Override
    public String issue(AuthState authState, User user, long accessToken) {
        long until = (clock.get().dateMillis() + life.toMillis()) / 1_000;
        byte[] name = user.name().getBytes(StandardCharsets.UTF_8);
        byte[] claims = ByteBuffer.allocate(NAME_AT + name.length)
                .putLong(until)
                .putLong(accessToken == 0 ? user.passwordRevision() : accessToken)
                .put(name)
                .array();
        byte[] token = Arrays.copyOf(claims, claims.length + SIGNATURE_BYTES);
        System.arraycopy(sign(authState, claims), 0, token, claims.length, SIGNATURE_BYTES);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    @Override
    public Verification verify(AuthState authState, String token) {
        Verification user = userOf(authState, token);
        return user == null ? new Verification.Invalid(RequestErrors.invalidToken()) : user;
    }

    private @Nullable Verification userOf(AuthState authState, String token) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException _) {
            return null;
        }
        int length = bytes.length - SIGNATURE_BYTES;
        if (length < NAME_AT || authState.tokenKey().isEmpty()) {
            return null;
        }
        byte[] claims = Arrays.copyOf(bytes, length);
        byte[] signature = Arrays.copyOfRange(bytes, length, bytes.length);
        return MessageDigest.isEqual(sign(authState, claims), signature)
                ? userOf(authState, ByteBuffer.wrap(claims))
                : null;
    }

    private @Nullable Verification userOf(AuthState authState, ByteBuffer claims) {
        long until = claims.getLong();
        long passwordRevision = claims.getLong();
        String name = StandardCharsets.UTF_8.decode(claims).toString();
        User user = authState.user(name);
        boolean isValid = user != null
                && (passwordRevision < 0 || user.passwordRevision() == passwordRevision)
                && !clock.get().hasEnded(until * 1_000 - life.toMillis(), until * 1_000);
        return isValid ? new Verification.Valid(name, Math.min(0, passwordRevision)) : null;
    }

    private static byte[] sign(AuthState authState, byte[] claims) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(authState.tokenKey().array(), ALGORITHM));
            return mac.doFinal(claims);
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
