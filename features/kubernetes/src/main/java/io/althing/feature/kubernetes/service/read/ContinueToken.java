package io.althing.feature.kubernetes.service.read;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.state.StoredKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Where the next page of a list begins. Any member can continue it.
///
/// @param revision 0 for the latest one
record ContinueToken(long revision, String namespace, String name) {
    /// @throws ApiStatusException with the code 400 if the text is no token
    static ContinueToken parse(String text) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split("/", 3);
            if (parts.length == 3 && Long.parseLong(parts[0]) >= 0) {
                return new ContinueToken(Long.parseLong(parts[0]), parts[1], parts[2]);
            }
        } catch (IllegalArgumentException _) {
            // Reported below.
        }
        throw ApiStatusException.badRequest("invalid continue token: send the one of the last page, or none");
    }

    static String after(StoredKey key, long revision) {
        String text = revision + "/" + key.namespace() + "/" + key.name();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
