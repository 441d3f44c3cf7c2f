package io.althing.cli.migrate.etcd;

import io.althing.client.admin.Permission;
import io.althing.client.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Reads snapshot files of etcd. The server program provides the implementation through the service
/// loader, because only the server knows the file format.
public interface EtcdSnapshots {
    /// A user in a snapshot.
    ///
    /// @param passwordHash the hash of the password; empty for a user without a password
    record EtcdUser(String name, String passwordHash, Set<String> roles) {}

    record EtcdRole(String name, Set<Permission> permissions) {}

    /// The newest state in a snapshot.
    record Content(List<KeyValue> keys, List<EtcdUser> users, List<EtcdRole> roles, boolean isAuthEnabled) {}

    /// Reads the newest state from a snapshot file.
    ///
    /// @throws IOException if the file is damaged or is not a snapshot of etcd
    Content read(Path file) throws IOException;
}
