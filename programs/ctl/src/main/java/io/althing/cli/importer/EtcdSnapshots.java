package io.althing.cli.importer;

import io.althing.client.admin.Permission;
import io.althing.client.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Reads snapshots of etcd. The server's program provides it as a service, because only that has
/// the format.
public interface EtcdSnapshots {
    /// @param passwordHash empty for a user without a password
    record EtcdUser(String name, String passwordHash, Set<String> roles) {}

    record EtcdRole(String name, Set<Permission> permissions) {}

    /// The newest state in a snapshot.
    record Content(List<KeyValue> keys, List<EtcdUser> users, List<EtcdRole> roles, boolean isAuthEnabled) {}

    /// @throws IOException if the file is damaged or no snapshot of etcd
    Content read(Path file) throws IOException;
}
