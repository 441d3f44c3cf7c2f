package io.althing.store.data;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The hook through which the store's reads can be measured and cancelled. The platform's
/// `WorkScope` installs an instance on a thread while that thread works for a request. Every read
/// of the published state reports its progress to the instance, which throws if the request is
/// cancelled. The thread that applies commands and the simulator have no instance.
public abstract class MeasuredWork {
    private static final ThreadLocal<@Nullable MeasuredWork> CURRENT = new ThreadLocal<>();

    /// Thrown by a [Continuation] whose work was cancelled.
    public static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean isTooLarge;

        /// @param isTooLarge true if the work would be cancelled again, and false if a later
        ///     attempt can succeed
        public Stopped(boolean isTooLarge) {
            super("the work was cancelled", null, false, false);
            this.isTooLarge = isTooLarge;
        }

        public boolean isTooLarge() {
            return isTooLarge;
        }
    }

    /// Continues the work for a request on another thread.
    public interface Continuation {
        /// @throws Stopped if the work was cancelled
        <T> T run(Supplier<T> work);
    }

    /// Returns the work of the current thread, or null if it is not measured.
    public static @Nullable MeasuredWork ofThread() {
        return CURRENT.get();
    }

    protected static void setOfThread(@Nullable MeasuredWork work) {
        CURRENT.set(work);
    }

    /// Reports steps of the current thread. Throws an unchecked exception if its work is cancelled.
    public static void report(int steps) {
        if (CURRENT.get() instanceof MeasuredWork work) {
            work.count(steps);
        }
    }

    /// Reports one access to the published state. Works like [#report], and also aborts a read that
    /// takes too long for a thread that must not block.
    static void reportRead() {
        if (CURRENT.get() instanceof MeasuredWork work) {
            work.countRead();
        }
    }

    protected abstract void count(int steps);

    protected abstract void countRead();

    /// Returns the means to continue this work on another thread.
    public abstract Continuation continuation();
}
