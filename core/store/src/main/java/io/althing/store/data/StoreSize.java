package io.althing.store.data;

/// The size of a store.
///
/// @param keys the number of current keys of clients
/// @param liveBytes the bytes of the current keys and values in all keyspaces
/// @param inUseBytes what counts against etcd's quota: the current and old versions of the keys of
///     clients. It includes the store's own records, and so is never 0
/// @param fileBytes the size of the engine's files, plus data that is not yet written to them
public record StoreSize(long keys, long liveBytes, long inUseBytes, long fileBytes) {}
