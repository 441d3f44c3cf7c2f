package io.althing.feature.kubernetes.service.read;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.state.StoredKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The position after which the next page of a list begins. The token holds no server state, so any
/// member can continue the list.
///
/// @param revision the revision of the list; 0 for the latest revision
record ContinueToken(long revision, String namespace, String name) {
    /// Parses a token from a client.
    ///
    /// @throws ApiStatusException 400 if the token is invalid
    static ContinueToken parse(String text) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split("/", 3);
            if (parts.length == 3 && Long.parseLong(parts[0]) >= 0) {
                return new ContinueToken(Long.parseLong(parts[0]), parts[1], parts[2]);
            }
        } catch (IllegalArgumentException _) {
            // The token is malformed. The exception below reports that.
        }
        throw ApiStatusException.badRequest("invalid continue token: send the one of the last page, or none");
    }

    static String after(StoredKey key, long revision) {
        String text = revision + "/" + key.namespace() + "/" + key.name();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
