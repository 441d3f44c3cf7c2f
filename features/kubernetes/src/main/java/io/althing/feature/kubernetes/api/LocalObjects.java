package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.Optional;

/// Reads this member's own state, which may be old, on the calling thread. Any thread. Objects are in their
/// stored version and must not be changed.
///
/// Definitions, webhook configurations, roles and bindings are kept parsed, so reading them costs little.
public interface LocalObjects {
    /// Returns objects by namespace and name.
    ///
    /// @param namespace empty for all
    List<ObjectNode> list(ApiResource type, String namespace);

    Optional<ObjectNode> find(ApiResource type, String namespace, String name);

    /// Returns all served resources: the same list as long as no definition changes.
    List<Resource> resources();
}
