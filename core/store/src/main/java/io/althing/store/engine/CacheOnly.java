package io.althing.store.engine;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a thread that must not block, such as an event loop, try a read of the store. The read
/// succeeds if the caches have all that it needs, and fails at once instead of waiting for the
/// disk. It also fails if it reads so many keys that it would delay the thread's other work.
public final class CacheOnly {
    /// Listing a key takes about two steps, so this is a few milliseconds of work.
    private static final int STEPS_MAX = 4_096;

    private static final class ThreadState {
        boolean isActive;
        int steps;

        @Nullable
        Runnable onEngineRead;
    }

    private static final ThreadLocal<ThreadState> STATE = ThreadLocal.withInitial(ThreadState::new);

    private CacheOnly() {}

    /// Runs a read on the current thread. The read may be aborted at any access to the store, so it
    /// must have no side effects.
    ///
    /// @throws CacheMiss if the read needs the engine, or is too long. Repeat it on a thread that
    ///     may block
    public static <T> T call(Supplier<T> read) {
        ThreadState state = STATE.get();
        boolean wasActive = state.isActive;
        state.isActive = true;
        state.steps = wasActive ? state.steps : 0;
        try {
            return read.get();
        } finally {
            state.isActive = wasActive;
        }
    }

    /// Counts accesses to the store. Does nothing outside of [#call].
    ///
    /// @throws CacheMiss if the current read has become too long
    public static void spend(int steps) {
        ThreadState state = STATE.get();
        if (state.isActive) {
            state.steps += steps;
            if (state.steps > STEPS_MAX) {
                throw new CacheMiss();
            }
        }
    }

    /// Returns whether the current thread has called [#reportEngineReads], as all event loops do.
    public static boolean isEventLoop() {
        return STATE.get().onEngineRead != null;
    }

    /// Registers a listener that runs whenever the current thread reads from an engine. The read
    /// still takes place.
    public static void reportEngineReads(Runnable listener) {
        STATE.get().onEngineRead = listener;
    }

    /// Engines call this before each read.
    public static void beforeRead() {
        ThreadState state = STATE.get();
        if (state.isActive) {
            throw new CacheMiss();
        }
        if (state.onEngineRead != null) {
            state.onEngineRead.run();
        }
    }
}
