package io.althing.client.kv;

/// A key with its value and its revisions.
///
/// @param createRevision when the key was created, after its last deletion if there was one
/// @param modRevision when it was last written
/// @param version number of writes since it was created, from 1 on
/// @param lease the lease it is attached to, or 0
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    public static KeyValue of(io.etcd.jetcd.api.KeyValue wire) {
        return new KeyValue(
                Bytes.of(wire.getKey()),
                Bytes.of(wire.getValue()),
                wire.getCreateRevision(),
                wire.getModRevision(),
                wire.getVersion(),
                wire.getLease());
    }
}
