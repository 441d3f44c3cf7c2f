package io.althing.protocol.etcd.message;

import com.google.protobuf.UnknownFieldSet;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.etcd.jetcd.api.Permission;

/// Converts permissions between etcd's messages and the store.
public final class EtcdPermissions {
    /// The permission that is reported for the role `root`: read and write access to all keys,
    /// whatever is stored for that role.
    public static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(EtcdRequests.ZERO)
            .build();

    /// Marks the response for a role that has permissions with features. etcd's clients ignore this
    /// field. The SDK then reads the role through the native API.
    public static final UnknownFieldSet HAS_FEATURES =
            UnknownFieldSet.newBuilder().mergeVarintField(1001, 1).build();

    private EtcdPermissions() {}

    public static Permission of(io.althing.store.auth.RangePermission rangePermission) {
        KeyRange range = rangePermission.range();
        Permission.Builder message = Permission.newBuilder()
                .setPermType(
                        switch (rangePermission.access()) {
                            case READ -> Permission.Type.READ;
                            case WRITE -> Permission.Type.WRITE;
                            case READ_WRITE -> Permission.Type.READWRITE;
                        })
                .setKey(ByteStrings.toByteString(range.from()));
        Bytes to = range.to();
        if (to == null) {
            return message.setRangeEnd(EtcdRequests.ZERO).build();
        }
        return range.isSingle()
                ? message.build()
                : message.setRangeEnd(ByteStrings.toByteString(to)).build();
    }

    public static io.althing.store.auth.RangePermission of(Permission permission) {
        Access access = switch (permission.getPermType()) {
            case READ -> Access.READ;
            case WRITE -> Access.WRITE;
            case READWRITE -> Access.READ_WRITE;
            case UNRECOGNIZED -> throw RequestErrors.invalidAuthManagement();
        };
        KeyRange range = EtcdRequests.range(permission.getKey(), permission.getRangeEnd());
        if (permission.getKey().isEmpty() || range.isEmpty()) {
            throw RequestErrors.invalidAuthManagement();
        }
        return new io.althing.store.auth.RangePermission(access, range);
    }
}
