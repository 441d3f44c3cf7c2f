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
        // etcd's tools can grant a permission whose range starts at the empty key. No real key is empty, so such a
        // range starts at the first possible key.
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
