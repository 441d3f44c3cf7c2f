package io.althing.platform.authentication;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.module.ClusterTime;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Creates the secrets of [AccessToken]s, and finds the caller that a secret identifies.
public final class AccessTokens {
    /// The prefix lets scanners find a leaked token. With it, a secret has 72 characters: more than
    /// a block of SHA-1 (see [AccessToken#signingKey]), and not more than a password may have.
    private static final String PREFIX = "althing_";

    private static final int RANDOM_BYTES = 32;
    private static final Pattern SECRET = Pattern.compile(PREFIX + "[0-9a-f]{64}");
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The names of sessions begin with this prefix, and those of other tokens do not.
    public static final String SESSION_PREFIX = "session-";

    private AccessTokens() {}

    public static String newSecret() {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        return PREFIX + HexFormat.of().formatHex(random);
    }

    /// Returns whether a password has the form of a token. It is then never compared with a user's
    /// password.
    public static boolean isSecret(String password) {
        return password.startsWith(PREFIX) && SECRET.matcher(password).matches();
    }

    /// Returns what the cluster stores of a secret.
    ///
    /// @param name ignored for a session, whose name is derived from the secret. All spellings of
    ///     an ID token get the same name, because only its signed content counts
    public static AccessToken stored(
            String name, AccessToken.Kind kind, String secret, long createdMillis, long expiresMillis) {
        Bytes hash = hash("SHA-256", secret);
        Bytes content = kind == AccessToken.Kind.ID_TOKEN ? hash("SHA-256", secret.split("\\.", 3)[1]) : hash;
        return new AccessToken(
                kind.isOfPerson() ? SESSION_PREFIX + HexFormat.of().formatHex(content.array(), 0, 6) : name,
                kind,
                hash,
                kind == AccessToken.Kind.ID_TOKEN ? Bytes.EMPTY : hash("SHA-1", secret),
                createdMillis,
                expiresMillis);
    }

    /// Returns the caller that a secret identifies, or null if it is unknown or has expired.
    public static @Nullable Caller find(AuthState auth, String secret, ClusterTime now) {
        Bytes hash = hash("SHA-256", secret);
        long id = AccessToken.idOf(hash);
        return auth.holderOf(id) instanceof User user
                        && user.logins().token(id) instanceof AccessToken token
                        && MessageDigest.isEqual(token.hash().array(), hash.array())
                        && !user.logins().hasExpired(token, now)
                ? Caller.loggedIn(user, id)
                : null;
    }

    /// Returns the token with which a caller has logged in. Returns null if it has logged in in
    /// another way, or if the token no longer exists.
    public static @Nullable AccessToken of(AuthState auth, Caller caller) {
        User user = caller.user() == null ? null : auth.user(caller.user());
        return user == null ? null : user.logins().token(caller.token());
    }

    /// Returns the caller for a request that is signed with HMAC-SHA1 and a token of the user, or
    /// null if no valid token has made the signature.
    ///
    /// @param isSignedWith returns whether the signature was made with this key
    public static @Nullable Caller signer(User user, ClusterTime now, Predicate<byte[]> isSignedWith) {
        return user.logins().tokens().stream()
                .filter(token -> !user.logins().hasExpired(token, now)
                        && !token.signingKey().isEmpty())
                .filter(token -> isSignedWith.test(token.signingKey().array()))
                .findFirst()
                .map(token -> Caller.loggedIn(user, token.id()))
                .orElse(null);
    }

    private static Bytes hash(String algorithm, String secret) {
        return Bytes.wrap(Digests.of(algorithm).digest(secret.getBytes(StandardCharsets.UTF_8)));
    }
}
