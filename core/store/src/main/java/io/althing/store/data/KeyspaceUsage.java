package io.althing.store.data;

/// How much space one keyspace uses on this member.
///
/// @param name the name of the module, or [#ETCD] for the keys of clients
/// @param rows the number of current keys
/// @param liveBytes the size of the current keys and values
/// @param oldBytes the size of the old versions that are not yet deleted
/// @param everSupersededBytes the size of all old versions that the keyspace has ever had
public record KeyspaceUsage(
        int keyspace, String name, long rows, long liveBytes, long oldBytes, long everSupersededBytes) {
    /// The name under which operators see the keys of clients.
    public static final String ETCD = "etcd";

    public long totalBytes() {
        return liveBytes + oldBytes;
    }
}
