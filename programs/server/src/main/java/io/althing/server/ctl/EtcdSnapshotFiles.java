package io.althing.server.ctl;

import io.althing.cli.migrate.etcd.EtcdSnapshots;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.protocol.etcd.snapshot.NewestState;
import io.althing.store.auth.RangePermission;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;

/// Reads snapshots for `migrate from etcd`.
public final class EtcdSnapshotFiles implements EtcdSnapshots {
    @Override
    public Content read(Path file) throws IOException {
        NewestState state = NewestState.of(file);
        return new Content(
                state.keys().stream().map(KeyValue::of).toList(),
                state.auth().users().values().stream()
                        .map(user -> new EtcdUser(user.name(), user.passwordHash(), user.roles()))
                        .toList(),
                state.auth().roles().values().stream()
                        .map(role -> new EtcdRole(
                                role.name(),
                                role.rangePermissions().stream()
                                        .map(EtcdSnapshotFiles::permission)
                                        .collect(Collectors.toUnmodifiableSet())))
                        .toList(),
                state.auth().isEnabled());
    }

    private static Permission permission(RangePermission permission) {
        KeyRange range = permission.range();
        Bytes from = range.from().isEmpty()
                ? Keys.all().from()
                : Bytes.of(range.from().array());
        var to = range.to();
        Keys keys =
                to == null ? Keys.from(from) : new Keys(from, range.isSingle() ? Bytes.EMPTY : Bytes.of(to.array()));
        return new Permission(
                switch (permission.access()) {
                    case READ -> Permission.Kind.READ;
                    case WRITE -> Permission.Kind.WRITE;
                    case READ_WRITE -> Permission.Kind.READWRITE;
                },
                keys,
                permission.features());
    }
}
