package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import org.jspecify.annotations.Nullable;

/// The object that one attempt of a write targets, as this member has read it.
///
/// @param version the stored version; null if the object does not exist
/// @param old the same version, decoded and in the API version of the request; it must not be
///     modified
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

    /// The parts of the replicated state on which the outcome of a write depends.
    record State(long revision, long rulesRevision, long claimsRevision, NamespaceState namespace) {}

    ApiResource type() {
        return resource.type();
    }

    /// Returns the stored object.
    ///
    /// @throws ApiStatusException 404 if the object does not exist
    ObjectNode existing() {
        if (old == null) {
            throw ApiStatusException.notFound(type(), key.name());
        }
        return old;
    }

    ApiStatusException conflict(String why) {
        return ApiStatusException.conflict(type(), key.name(), why);
    }

    /// Throws a conflict if a precondition of the request does not hold.
    ///
    /// @param expected the required value; absent or empty for no precondition
    void checkPrecondition(String name, JsonNode expected, JsonNode actual) {
        if (!expected.asText("").isEmpty() && !expected.asText().equals(actual.asText())) {
            throw conflict("Precondition failed: " + name + " in precondition: " + expected.asText() + ", " + name
                    + " in object meta: " + actual.asText());
        }
    }
}
