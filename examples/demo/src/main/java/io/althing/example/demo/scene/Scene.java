package io.althing.example.demo.scene;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One activity of the shop, which checks its own results. One thread calls [#step] and [#settle];
/// another one reads the counts.
public abstract class Scene {
    private final AtomicReference<@Nullable String> violation = new AtomicReference<>();

    /// Does a small piece of work. If it throws, it is called again, just as an application retries
    /// a failed call.
    public abstract void step() throws Exception;

    /// Returns what was counted so far, in at most 38 characters.
    public abstract String counts();

    /// Returns the time between two steps.
    public Duration interval() {
        return Duration.ofMillis(500);
    }

    /// Returns whether all outstanding work is complete and the counts agree. After the last step,
    /// it is called repeatedly until it returns true.
    public boolean settle() throws Exception {
        return true;
    }

    /// Returns the first check that has failed.
    public final Optional<String> violation() {
        return Optional.ofNullable(violation.get());
    }

    /// Records a violation if the condition is false. Only the first violation is kept.
    ///
    /// @param otherwise the message that describes the violation
    final void check(boolean condition, String otherwise) {
        if (!condition) {
            violation.compareAndSet(null, otherwise);
        }
    }
}
