package io.althing.feature.consul.state.acl;

import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;

/// A token. Its clients act as the user [#userOf] its accessor.
///
/// @param secretHash see [#hash]. The secret is not stored, so neither a backup nor the log has it
/// @param createdMillis since 1970
/// @param expiresMillis since 1970; 0 for never
public record AclToken(
        UUID accessor,
        Bytes secretHash,
        String description,
        AclLinks links,
        boolean isLocal,
        long createdMillis,
        long expiresMillis) {
    /// The token of clients that send none, until it is changed.
    public static final AclToken ANONYMOUS =
            new AclToken(new UUID(0, 2), Bytes.EMPTY, "Anonymous Token", AclLinks.NONE, false, 0, 0);

    /// The secret that stands for no token.
    public static final String ANONYMOUS_SECRET = "anonymous";

    /// What is to be done with a token.
    public enum Change {
        CREATE,
        /// Replaces the description and the links.
        UPDATE,
        /// Creates it if there has never been a token.
        BOOTSTRAP
    }

    /// A secret is a random UUID, so it needs neither a salt nor a slow hash.
    public static Bytes hash(String secret) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    public static String userOf(UUID accessor) {
        return "consul-token@" + accessor;
    }

    public boolean isAnonymous() {
        return accessor.equals(ANONYMOUS.accessor);
    }

    public boolean hasExpired(long nowMillis) {
        return expiresMillis != 0 && expiresMillis <= nowMillis;
    }

    /// As in Consul, DNS has the permissions of the anonymous token.
    List<String> users() {
        return isAnonymous()
                ? List.of(User.ANONYMOUS_PREFIX + "consul", User.ANONYMOUS_PREFIX + "dns")
                : List.of(userOf(accessor));
    }
}
