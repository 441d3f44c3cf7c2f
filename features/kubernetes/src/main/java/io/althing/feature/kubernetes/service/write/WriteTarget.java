package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import org.jspecify.annotations.Nullable;

/// The object that one attempt of a write is about, as this member has read it.
///
/// @param version null if the object is absent
/// @param old that version as the resource serves it; not to be changed
record WriteTarget(
        Resource resource,
        StoredKey key,
        State state,
        @Nullable ObjectVersion version,
        @Nullable ObjectNode old,
        long nowMillis) {
    static final String MODIFIED =
            "the object has been modified; please apply your changes to the latest version and try again";

    enum NamespaceState {
        ABSENT,
        TERMINATING,
        ACTIVE
    }

    /// All of the state that decides whether a write is refused.
    record State(long revision, long rulesRevision, long claimsRevision, NamespaceState namespace) {}

    ApiResource type() {
        return resource.type();
    }

    /// @throws ApiStatusException with the code 404 if the object is absent
    ObjectNode existing() {
        if (old == null) {
            throw ApiStatusException.notFound(type(), key.name());
        }
        return old;
    }

    ApiStatusException conflict(String why) {
        return ApiStatusException.conflict(type(), key.name(), why);
    }

    /// @param expected absent or empty for no condition
    void checkPrecondition(String name, JsonNode expected, JsonNode actual) {
        if (!expected.asText("").isEmpty() && !expected.asText().equals(actual.asText())) {
            throw conflict("Precondition failed: " + name + " in precondition: " + expected.asText() + ", " + name
                    + " in object meta: " + actual.asText());
        }
    }
}
