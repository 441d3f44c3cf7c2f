package io.althing.platform.authentication;

import io.althing.platform.error.RequestErrors;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.User;
import io.althing.store.data.Digests;
import io.althing.store.module.ClusterTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Supplier;

/// Issues and verifies tokens that are signed with a secret key of the cluster, so that every
/// member can verify them. A token contains the user's name, the generation of the user's password,
/// and its expiry. After a login with an access token, the id of that token, which is negative,
/// takes the place of the generation.
///
/// Unlike etcd's simple tokens, these tokens need no memory and remain valid after restarts. Like
/// etcd's JWTs, they are not extended by use. A token becomes invalid when the password changes,
/// the user is deleted, or authentication is disabled.
public record HmacTokenProvider(Supplier<ClusterTime> clock, Duration life) implements TokenProvider {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 32;

    /// The offset of the user's name in a token. The expiry and the generation of the password come
    /// before the name, and the signature follows it.
    private static final int NAME_AT = 2 * Long.BYTES;

    @Override
    public String issue(AuthState authState, User user, long accessToken) {
        long until = (clock.get().dateMillis() + life.toMillis()) / 1_000;
        byte[] name = user.name().getBytes(StandardCharsets.UTF_8);
        byte[] claims = ByteBuffer.allocate(NAME_AT + name.length)
                .putLong(until)
                .putLong(accessToken == 0 ? user.identity().generation() : accessToken)
                .put(name)
                .array();
        byte[] token = Arrays.copyOf(claims, claims.length + SIGNATURE_BYTES);
        System.arraycopy(sign(authState, claims), 0, token, claims.length, SIGNATURE_BYTES);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    @Override
    public Caller verify(AuthState authState, String token) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException _) {
            throw RequestErrors.invalidToken();
        }
        int length = bytes.length - SIGNATURE_BYTES;
        if (length < NAME_AT || authState.tokenKey().isEmpty()) {
            throw RequestErrors.invalidToken();
        }
        byte[] claims = Arrays.copyOf(bytes, length);
        byte[] signature = Arrays.copyOfRange(bytes, length, bytes.length);
        var fields = ByteBuffer.wrap(claims);
        long untilMillis = fields.getLong() * 1_000;
        if (!MessageDigest.isEqual(sign(authState, claims), signature)
                || clock.get().hasEnded(untilMillis - life.toMillis(), untilMillis)) {
            throw RequestErrors.invalidToken();
        }
        long proved = fields.getLong();
        String name = StandardCharsets.UTF_8.decode(fields).toString();
        return TokenProvider.callerOf(authState, name, proved < 0 ? LoginProof.ANY : proved, Math.min(0, proved));
    }

    private static byte[] sign(AuthState authState, byte[] claims) {
        var mac = Digests.hmac(ALGORITHM, authState.tokenKey().array());
        return mac.doFinal(claims);
    }
}
