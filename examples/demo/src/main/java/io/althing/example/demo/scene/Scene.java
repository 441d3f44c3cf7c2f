package io.althing.example.demo.scene;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One activity of the shop, which checks its own results. One thread calls [#step] and [#settle];
/// another one reads the counts.
public abstract class Scene {
    private final AtomicReference<@Nullable String> violation = new AtomicReference<>();

    /// Does a small piece of work. After an exception it is called again, as an application repeats a
    /// call that has failed.
    public abstract void step() throws Exception;

    /// Returns what was counted so far, in at most 38 characters.
    public abstract String counts();

    /// Returns the time between two steps.
    public Duration interval() {
        return Duration.ofMillis(500);
    }

    /// Is called after the last step until it returns true: all work is complete, and the counts agree.
    public boolean settle() throws Exception {
        return true;
    }

    /// Returns the first check that has failed.
    public final Optional<String> violation() {
        return Optional.ofNullable(violation.get());
    }

    /// @param otherwise what has happened if the condition is false
    final void check(boolean condition, String otherwise) {
        if (!condition) {
            violation.compareAndSet(null, otherwise);
        }
    }
}
