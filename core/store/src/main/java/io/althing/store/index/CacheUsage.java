package io.althing.store.index;

/// How the store uses its share of the heap.
///
/// @param limitBytes see [StoreOptions#cacheBytes]
/// @param usedBytes the heap that cached values, pages and permissions take now
/// @param pageReads how many pages of the index were read from the engine since the store was
///     opened
public record CacheUsage(long limitBytes, long usedBytes, long pageReads) {}
