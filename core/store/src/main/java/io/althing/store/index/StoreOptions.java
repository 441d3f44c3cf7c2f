package io.althing.store.index;

import io.althing.store.memory.HeapShare;
import io.althing.store.tree.Pager;

/// The settings of one member's store. They affect only speed and memory, so members may differ.
///
/// @param cacheBytes the heap for the store's data: cached values, cached pages of the index, the
///     permissions of derived roles, and changed pages that wait for a checkpoint
/// @param fanOut the maximum number of entries or children in a page of the index; at least 4
/// @param checkpointChanges the number of changes after which a checkpoint of the index is due, and
///     so the most that a start must read. Each KiB of a value counts as one more change
/// @param pageRetentionMillis how long replaced pages stay readable, in the cluster's time
public record StoreOptions(long cacheBytes, int fanOut, int checkpointChanges, long pageRetentionMillis) {
    /// The options for production. The cache takes an eighth of the heap, unless the system
    /// property `althing.cache.bytes` gives its size.
    public static final StoreOptions DEFAULT = new StoreOptions(
            Long.getLong("althing.cache.bytes", HeapShare.STORE_CACHE.bytes()), Pager.FAN_OUT, 30_000, 10_000);

    /// Options for tests, with which a few keys are enough for evictions, checkpoints and deep
    /// trees.
    public static final StoreOptions TINY = new StoreOptions(16 << 10, 4, 40, 0);

    /// A checkpoint blocks the apply thread, and writes this many bytes in about 30 ms.
    private static final long CHECKPOINT_BYTES_MAX = 16 << 20;

    public StoreOptions {
        if (cacheBytes < 0 || fanOut < 4 || checkpointChanges < 1 || pageRetentionMillis < 0) {
            throw new IllegalArgumentException("the store needs a fan-out of at least 4, at least one change for"
                    + " each checkpoint, and a cache size and a retention that are not negative");
        }
    }

    /// Returns the size of the changed pages at which a checkpoint is due.
    public long checkpointBytes() {
        return Math.min(cacheBytes / 4, CHECKPOINT_BYTES_MAX);
    }

    /// Returns the number of keys from which a deletion writes its rows later; see
    /// [io.althing.store.encoding.DeferredRows]. That is 10,000 keys in production, and 2 with
    /// [#TINY].
    public int largeDeletionKeys() {
        return checkpointChanges < 100 ? 2 : checkpointChanges / 3;
    }

    long pageCacheBytes() {
        return (cacheBytes - checkpointBytes() - roleCacheBytes()) / 2;
    }

    public long valueCacheBytes() {
        return pageCacheBytes();
    }

    public long roleCacheBytes() {
        return cacheBytes / 8;
    }
}
