package io.althing.platform.authentication;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.module.ClusterTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Issues and verifies the tokens of a member that has lost its leader, so that operators can log
/// in and find out what is wrong. Thread-safe.
///
/// Such a member checks passwords against its last known users. It may only be cut off, and the
/// majority may since have deleted the user or changed the password. An ordinary token would then
/// let that user read old data, and queue writes that are applied when the leader returns. So a
/// diagnosis token is accepted only for the member's status, the list of members and the metrics,
/// and only by members that have no leader.
public final class DiagnosisLogins {
    /// No other token begins like this: a simple token has no dot, and a JSON Web Token begins with
    /// its encoded header.
    private static final String PREFIX = "diagnosis.";

    private static final int KEY_BYTES = 32;

    private final BooleanSupplier isLeaderLost;
    private final HmacTokenProvider signer;

    /// The key for a restored cluster that has not had a login yet, and so has no key of its own.
    private final byte[] ownKey = new byte[KEY_BYTES];

    public DiagnosisLogins(BooleanSupplier isLeaderLost, Supplier<ClusterTime> clock, Duration life) {
        this.isLeaderLost = isLeaderLost;
        this.signer = new HmacTokenProvider(clock, life);
        new SecureRandom().nextBytes(ownKey);
    }

    /// Returns whether a login gets a diagnosis token now, instead of waiting for a majority.
    public boolean areOpen() {
        return isLeaderLost.getAsBoolean();
    }

    /// Issues a token for a user whose password is correct according to `lastKnown`.
    public String issue(AuthState lastKnown, User user, long accessToken) {
        return PREFIX + signer.issue(withSigningKey(lastKnown), user, accessToken);
    }

    static boolean isDiagnosisToken(String token) {
        return token.startsWith(PREFIX);
    }

    /// Returns the caller of a diagnosis token, or null if the token is not one that is valid now.
    @Nullable
    Caller callerOf(AuthState lastKnown, String token) {
        try {
            return isDiagnosisToken(token) && areOpen()
                    ? signer.verify(withSigningKey(lastKnown), token.substring(PREFIX.length()))
                    : null;
        } catch (RequestException _) {
            return null;
        }
    }

    /// Returns the error for a diagnosis token in any other request. Clients retry after "no
    /// leader", and log in again after "invalid token".
    RequestException refusal(AuthState lastKnown, String token) {
        return callerOf(lastKnown, token) == null ? RequestErrors.invalidToken() : RequestErrors.noLeader();
    }

    /// Derives the signing key from the cluster's key, because `etcdctl` logs in at one member and
    /// sends the token to all. The two keys differ, so removing the prefix yields no valid token.
    private AuthState withSigningKey(AuthState authState) {
        byte[] base =
                authState.tokenKey().isEmpty() ? ownKey : authState.tokenKey().array();
        byte[] label = PREFIX.getBytes(StandardCharsets.US_ASCII);
        return authState.enabled(Bytes.wrap(ByteBuffer.allocate(base.length + label.length)
                .put(base)
                .put(label)
                .array()));
    }
}
