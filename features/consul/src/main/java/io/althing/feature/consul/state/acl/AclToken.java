package io.althing.feature.consul.state.acl;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// A Consul ACL token. A client that sends the token acts as the cluster user that [#userOf]
/// returns for the token's accessor id.
///
/// @param secretHash the [#hash] of the secret. The secret itself is not stored, so neither a
///     backup nor the log contains it
/// @param createdMillis the time of creation, in milliseconds since 1970
/// @param expiresMillis the expiry time, in milliseconds since 1970; 0 if the token never expires
public record AclToken(
        UUID accessor,
        Bytes secretHash,
        String description,
        AclLinks links,
        boolean isLocal,
        long createdMillis,
        long expiresMillis) {
    /// The initial state of the anonymous token, which applies to clients that send no token.
    public static final AclToken ANONYMOUS =
            new AclToken(new UUID(0, 2), Bytes.EMPTY, "Anonymous Token", AclLinks.NONE, false, 0, 0);

    /// The secret of the anonymous token. Sending it is the same as sending no token.
    public static final String ANONYMOUS_SECRET = "anonymous";

    /// The ways in which a request can write a token.
    public enum Change {
        CREATE,
        /// Replaces the description and the links.
        UPDATE,
        /// Creates the token only if no token has ever been created.
        BOOTSTRAP
    }

    /// Returns the SHA-256 hash of a secret. A secret is a random UUID, so it needs neither a salt
    /// nor a slow hash function.
    public static Bytes hash(String secret) {
        return Bytes.wrap(Digests.sha256().digest(secret.getBytes(StandardCharsets.UTF_8)));
    }

    public static String userOf(UUID accessor) {
        return "consul-token@" + accessor;
    }

    /// Returns the id of a token's user. It differs from that of any other user of the same name.
    public static long userIdOf(Bytes secretHash) {
        return AccessToken.idOf(secretHash) & Long.MAX_VALUE;
    }

    public boolean isAnonymous() {
        return accessor.equals(ANONYMOUS.accessor);
    }

    public boolean hasExpired(long nowMillis) {
        return expiresMillis != 0 && expiresMillis <= nowMillis;
    }

    /// Returns the names of the cluster users that receive the permissions of this token. As in
    /// Consul, the anonymous token also applies to DNS queries.
    List<String> users() {
        return isAnonymous()
                ? List.of(User.ANONYMOUS_PREFIX + "consul", User.ANONYMOUS_PREFIX + "dns")
                : List.of(userOf(accessor));
    }
}
