package io.althing.store.module;

import io.althing.store.data.KeyRange;
import java.util.List;

/// A [StateMachineModule] that can make keys, or the named objects of other modules, read-only.
/// Live migrations use it. The store refuses a command that writes such a name, unless the command
/// is in a batch that begins with a request to the guard.
///
/// The guard does not stop the ends of leases, or the writes of controllers. If several modules
/// implement this interface, only the first one is used.
public interface WriteGuard {
    /// Returns the names that are read-only in a keyspace. For the keyspace of a module, these are
    /// the names that its permissions use.
    ///
    /// @param keys the guard's own keyspace, which is not empty
    List<KeyRange> readOnlyNames(int keyspace, KeyspaceView keys);
}
