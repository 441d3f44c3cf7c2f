package io.althing.cli.command;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The value of an option or a positional parameter in an [ArgumentGroup].
public final class Argument<T> implements HasArguments {
    private final BiConsumer<Arguments, Consumer<T>> declaration;
    private @Nullable T value;

    Argument(@Nullable T defaultValue, BiConsumer<Arguments, Consumer<T>> declaration) {
        this.value = defaultValue;
        this.declaration = declaration;
    }

    @Override
    public void declare(Arguments arguments) {
        declaration.accept(arguments, this::set);
    }

    public void set(T given) {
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
