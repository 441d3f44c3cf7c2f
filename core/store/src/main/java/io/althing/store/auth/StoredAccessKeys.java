package io.althing.store.auth;

import io.althing.store.data.Bytes;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Detects the access keys of Apollo that have lost their user, so that a new user with the same
/// name cannot inherit them. These secrets are stored as the keys
/// `apollo-access-key/ENVIRONMENT/USER/NAME`. `USER` is in lower case, so users whose names differ
/// only in case have the same secrets.
public final class StoredAccessKeys {
    public static final String PREFIX = "apollo-access-key/";

    private StoredAccessKeys() {}

    /// Returns whether the secrets for this name belong to an existing user.
    public static boolean hasUser(AuthState auth, String name) {
        return auth.users().keySet().stream().anyMatch(name::equalsIgnoreCase);
    }

    /// Returns a test for the keys under [#PREFIX] that have lost their last user in a change.
    public static Predicate<Bytes> orphanedBy(AuthState before, AuthState after) {
        Set<String> had = names(before);
        Set<String> has = names(after);
        return key -> {
            String[] parts = key.toString().split("/", 4);
            return parts.length == 4 && had.contains(parts[2]) && !has.contains(parts[2]);
        };
    }

    private static Set<String> names(AuthState auth) {
        return auth.users().keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
