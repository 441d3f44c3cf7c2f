package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryOperation;
import java.util.List;

/// A request to [DatacentersModule], which only members send. The result is a
/// [io.althing.feature.registry.state.RegistryResponse]; it is refused with `CHANGED` if another
/// member has changed the data centre since it was read.
public sealed interface DatacenterRequest {
    /// Returns the change revision of the data centre that the sender has read; 0 if there was none.
    long ifRevision();

    /// Changes the copy, and notes what it has now.
    ///
    /// @param operations at most [RegistryRequest#OPERATIONS_MAX]
    record Update(Datacenter datacenter, long ifRevision, List<RegistryOperation> operations)
            implements DatacenterRequest {
        public Update {
            operations = List.copyOf(operations);
        }
    }

    /// Removes a data centre. Delete the nodes of its copy before: all at once would take long.
    record Forget(String name, long ifRevision) implements DatacenterRequest {}
}
