package io.althing.store.engine;

import java.util.function.Supplier;

/// Lets a thread that must not block, such as an event loop, try a read of the store. The read
/// succeeds if the caches have all that it needs, and fails at once instead of waiting for the
/// disk.
public final class CacheOnly {
    private static final ThreadLocal<boolean[]> IS_ACTIVE = ThreadLocal.withInitial(() -> new boolean[1]);

    private CacheOnly() {}

    /// Runs a read on the current thread. The read may be aborted at any access to the store, so it
    /// must have no side effects.
    ///
    /// @throws CacheMiss if the read needs the engine. Repeat it on a thread that may block
    public static <T> T call(Supplier<T> read) {
        boolean[] isActive = IS_ACTIVE.get();
        boolean wasActive = isActive[0];
        isActive[0] = true;
        try {
            return read.get();
        } finally {
            isActive[0] = wasActive;
        }
    }

    /// Engines call this before each read.
    static void beforeRead() {
        if (IS_ACTIVE.get()[0]) {
            throw new CacheMiss();
        }
    }
}
