package io.althing.feature.kubernetes.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.UserInfo;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The context of a write, as validation and admission checks see it.
///
/// @param subresource the written subresource, such as `status`; empty for the object itself
/// @param old the stored object in the version of the request; null for a creation
/// @param nowMillis the cluster time, in milliseconds since 1970
/// @param warnings receives the texts for the response header `Warning`
public record ObjectWrite(
        Operation operation,
        ApiResource type,
        ObjectKey key,
        String subresource,
        @Nullable ObjectNode old,
        UserInfo user,
        boolean isDryRun,
        long nowMillis,
        Consumer<String> warnings) {
    /// The subresource of a pod through which `kubectl debug` adds a container.
    public static final String EPHEMERAL_CONTAINERS = "ephemeralcontainers";

    public enum Operation {
        CREATE,
        UPDATE,
        DELETE
    }

    /// Returns the error 403 for this write.
    public ApiStatusException forbidden(String reason) {
        return ApiStatusException.forbidden(type, key.name(), reason);
    }
}
