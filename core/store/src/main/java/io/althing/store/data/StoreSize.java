package io.althing.store.data;

/// The size of a store.
///
/// @param liveBytes keys and values of current pairs
/// @param inUseBytes those and the store's own records; never 0
/// @param fileBytes the engine's files, with data yet to be written to them
public record StoreSize(long keys, long liveBytes, long inUseBytes, long fileBytes) {}
