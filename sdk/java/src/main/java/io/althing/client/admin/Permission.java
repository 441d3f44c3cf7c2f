package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.api.v1.RolePermission;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import java.util.List;
import java.util.TreeSet;

/// A permission of a role for some keys, or for other names such as those of locks and topics.
///
/// @param features the features to which the permission applies, sorted; see [Access#features]. A
///     permission without features applies to the matching names of all features
public record Permission(Kind kind, Keys keys, List<String> features) {
    public Permission {
        features = List.copyOf(new TreeSet<>(features));
    }

    /// Creates a permission that applies to all features.
    public Permission(Kind kind, Keys keys) {
        this(kind, keys, List.of());
    }

    /// The allowed operations.
    public enum Kind {
        READ,
        WRITE,
        READWRITE
    }

    static Permission of(io.etcd.jetcd.api.Permission wire) {
        Kind kind = switch (wire.getPermType()) {
            case READ -> Kind.READ;
            case WRITE -> Kind.WRITE;
            default -> Kind.READWRITE;
        };
        return of(kind, wire.getKey(), wire.getRangeEnd(), List.of());
    }

    static Permission of(RolePermission wire) {
        return of(Kind.valueOf(wire.getKind().name()), wire.getKey(), wire.getRangeEnd(), wire.getFeaturesList());
    }

    private static Permission of(Kind kind, ByteString from, ByteString end, List<String> features) {
        // etcd's tools can grant a permission whose range starts at the empty key. No real key is empty, so such a
        // range starts at the first possible key.
        Bytes key = from.isEmpty() ? Keys.all().from() : Bytes.of(from);
        return new Permission(kind, new Keys(key, Bytes.of(end)), features);
    }

    RolePermission toNative() {
        return RolePermission.newBuilder()
                .setKind(RolePermission.Kind.valueOf(kind.name()))
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .addAllFeatures(features)
                .build();
    }

    io.etcd.jetcd.api.Permission toWire() {
        return io.etcd.jetcd.api.Permission.newBuilder()
                .setPermType(io.etcd.jetcd.api.Permission.Type.valueOf(kind.name()))
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .build();
    }
}
