package io.althing.platform.read;

import io.althing.platform.error.RequestException;
import java.util.function.Consumer;

/// Receives the values of [StateAccess#observe]. No method may block.
public interface Observer<T> {
    /// Receives the first value, and then each value that differs from the previous one. Calls do
    /// not overlap.
    void next(T value);

    /// Is called when the subscription ends with an error, but not after [Subscription#close]. The
    /// call may overlap the last call of [#next].
    void ended(RequestException error);

    /// Returns whether the observer can accept a value now. While it returns false, no values are
    /// delivered. Call [Subscription#resume] when it is ready again; it then gets the latest value.
    default boolean isReady() {
        return true;
    }

    /// Creates an observer from two callbacks. It is always ready.
    static <T> Observer<T> of(Consumer<T> next, Consumer<RequestException> ended) {
        return new Observer<>() {
            @Override
            public void next(T value) {
                next.accept(value);
            }

            @Override
            public void ended(RequestException error) {
                ended.accept(error);
            }
        };
    }
}
