package io.althing.client.kv;

/// A key with its value and metadata. A revision is the store-wide sequence number of a change.
///
/// @param createRevision the revision at which the key was most recently created
/// @param modRevision the revision at which the key was last written
/// @param version the number of writes since the key was created, starting at 1
/// @param lease the id of the lease that the key is attached to, or 0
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
