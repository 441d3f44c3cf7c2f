package io.althing.platform.read;

import io.althing.platform.error.RequestException;
import java.util.function.Consumer;

/// Receives the values of [StateAccess#observe]. No method may block.
public interface Observer<T> {
    /// Receives the first value, and then each that differs from the last one. Calls do not overlap.
    void next(T value);

    /// The subscription has ended by itself. This may overlap the last call of [#next].
    void ended(RequestException error);

    /// Returns false while the client does not read. After [Subscription#resume] it gets the latest value.
    default boolean isReady() {
        return true;
    }

    /// Returns an observer that is always ready.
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
