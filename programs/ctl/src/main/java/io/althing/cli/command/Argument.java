package io.althing.cli.command;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The value of an option or a positional parameter of a [CtlCommand].
public final class Argument<T> {
    private @Nullable T value;

    Argument(@Nullable T defaultValue) {
        value = defaultValue;
    }

    void set(T given) {
        value = given;
    }

    /// Returns whether the argument is on the command line or has a default value.
    public boolean isPresent() {
        return value != null;
    }

    /// Returns the value, which must be present.
    public T get() {
        return Objects.requireNonNull(value);
    }

    public @Nullable T orNull() {
        return value;
    }

    /// Returns the value as text, so that messages can contain the argument.
    @Override
    public String toString() {
        return String.valueOf(value);
    }
}
