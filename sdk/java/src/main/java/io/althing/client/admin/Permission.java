package io.althing.client.admin;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;

/// A permission of a role for some keys.
public record Permission(Kind kind, Keys keys) {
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
        // etcd's tools can grant a permission for the empty key. No key is empty, so it means the same as
        // from the first key on.
        Bytes key = wire.getKey().isEmpty() ? Keys.all().from() : Bytes.of(wire.getKey());
        return new Permission(kind, new Keys(key, Bytes.of(wire.getRangeEnd())));
    }

    io.etcd.jetcd.api.Permission toWire() {
        return io.etcd.jetcd.api.Permission.newBuilder()
                .setPermType(io.etcd.jetcd.api.Permission.Type.valueOf(kind.name()))
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .build();
    }
}
