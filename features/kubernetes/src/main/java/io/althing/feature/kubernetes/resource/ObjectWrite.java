package io.althing.feature.kubernetes.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.UserInfo;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A write while it is checked.
///
/// @param subresource such as `status`; empty for the object itself
/// @param old the stored object in the version of the request; null for a creation
/// @param nowMillis the cluster's time
/// @param warnings takes texts for the header `Warning`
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
    public enum Operation {
        CREATE,
        UPDATE,
        DELETE
    }
}
