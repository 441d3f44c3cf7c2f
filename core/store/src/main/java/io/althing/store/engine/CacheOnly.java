package io.althing.store.engine;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a thread that must not block, such as an event loop, try a read of the store. The read
/// succeeds if the caches have all that it needs, and fails at once instead of waiting for the
/// disk.
public final class CacheOnly {
    private static final class ThreadState {
        boolean isActive;

        @Nullable
        Runnable onEngineRead;
    }

    private static final ThreadLocal<ThreadState> STATE = ThreadLocal.withInitial(ThreadState::new);

    private CacheOnly() {}

    /// Runs a read on the current thread. The read may be aborted at any access to the store, so it
    /// must have no side effects.
    ///
    /// @throws CacheMiss if the read needs the engine. Repeat it on a thread that may block
    public static <T> T call(Supplier<T> read) {
        ThreadState state = STATE.get();
        boolean wasActive = state.isActive;
        state.isActive = true;
        try {
            return read.get();
        } finally {
            state.isActive = wasActive;
        }
    }

    /// Registers a listener that runs whenever the current thread reads from an engine. The read
    /// still takes place.
    public static void reportEngineReads(Runnable listener) {
        STATE.get().onEngineRead = listener;
    }

    /// Engines call this before each read.
    static void beforeRead() {
        ThreadState state = STATE.get();
        if (state.isActive) {
            throw new CacheMiss();
        }
        if (state.onEngineRead != null) {
            state.onEngineRead.run();
        }
    }
}
