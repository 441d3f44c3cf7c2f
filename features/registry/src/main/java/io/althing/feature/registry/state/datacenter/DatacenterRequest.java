package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryOperation;
import java.util.List;

/// A request to [DatacentersModule]. Only members may send it. The result is a
/// [io.althing.feature.registry.state.RegistryResponse]. The request is rejected with `CHANGED` if
/// another member has changed the data centre since the sender read it.
public sealed interface DatacenterRequest {
    /// Returns the change revision that the data centre had when the sender read it; 0 if it did
    /// not exist.
    long ifRevision();

    /// Applies operations to the copy, and stores the new state of the data centre.
    ///
    /// @param operations the operations, at most [RegistryRequest#OPERATIONS_MAX] of them
    record Update(Datacenter datacenter, long ifRevision, List<RegistryOperation> operations)
            implements DatacenterRequest {
        public Update {
            operations = List.copyOf(operations);
        }
    }

    /// Removes a data centre. The nodes of its copy must have been deleted before, because deleting
    /// them all in one request would take too long.
    record Forget(String name, long ifRevision) implements DatacenterRequest {}
}
