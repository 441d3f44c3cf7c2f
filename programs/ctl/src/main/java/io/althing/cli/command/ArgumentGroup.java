package io.althing.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The arguments of a command, or some arguments that several commands share.
///
/// A subclass declares each argument as a field, in the order of its help text:
///
/// ```java
/// private final Argument<String> name = parameter("NAME");
/// private final Argument<Integer> limit = option("--limit", "N", "20 by default", 20);
/// ```
///
/// A subclass overrides [#declare] only for arguments that depend on a condition, or that need
/// rarely used properties of picocli.
public abstract class ArgumentGroup implements HasArguments {
    private final List<HasArguments> parts = new ArrayList<>();

    @Override
    public void declare(Arguments arguments) {
        parts.forEach(part -> part.declare(arguments));
    }

    /// Declares a group of options that several commands share, and returns the group.
    protected final <T extends HasArguments> T include(T group) {
        parts.add(group);
        return group;
    }

    protected final Argument<Boolean> flag(String names, String help) {
        return add(false, (all, set) -> all.flag(names, help, set));
    }

    /// Declares a flag that also accepts `=true` and `=false`, as the flags of `etcdctl` do.
    protected final Argument<Boolean> flagWithValue(String names, String help, boolean usual) {
        return add(
                usual,
                (all, set) -> all.flag(names, help, set)
                        .paramLabel("true|false")
                        .arity("0..1")
                        .defaultValue(String.valueOf(usual))
                        .fallbackValue("true"));
    }

    /// Declares an option whose value is a text, which is empty by default.
    protected final Argument<String> option(String names, String label, String help) {
        return option(names, label, help, "");
    }

    /// Declares an option with a default value, which is a text, a number or a constant.
    protected final <T> Argument<T> option(String names, String label, String help, T usual) {
        return add(usual, (all, set) -> all.option(names, label, help, typeOf(usual), set));
    }

    /// Declares an option without a default value.
    protected final <T> Argument<T> option(String names, String label, String help, Class<T> type) {
        return add(null, (all, set) -> all.option(names, label, help, type, set));
    }

    protected final Argument<String> requiredOption(String names, String label, String help) {
        return add(null, (all, set) -> all.option(names, label, help, set).required(true));
    }

    protected final Argument<List<String>> repeatedOption(String names, String label, String help) {
        return repeatedOption(names, label, help, String.class);
    }

    protected final <T> Argument<List<T>> repeatedOption(String names, String label, String help, Class<T> type) {
        return add(List.of(), (all, set) -> all.list(names, label, help, type, set));
    }

    /// Declares an option whose values are separated by commas.
    protected final Argument<List<String>> listOption(String names, String label, String help) {
        return add(
                List.of(),
                (all, set) -> all.list(names, label, help, String.class, set).splitRegex(","));
    }

    protected final Argument<List<String>> requiredListOption(String names, String label, String help) {
        return add(
                List.of(),
                (all, set) -> all.list(names, label, help, String.class, set)
                        .splitRegex(",")
                        .required(true));
    }

    protected final Argument<Map<String, String>> mapOption(String name, String label, String help) {
        return add(Map.of(), (all, set) -> all.map(name, label, help, set));
    }

    protected final Argument<String> parameter(String label) {
        return parameter(label, "");
    }

    protected final Argument<String> parameter(String label, String help) {
        return parameter(label, help, String.class);
    }

    protected final <T> Argument<T> parameter(String label, String help, Class<T> type) {
        return add(null, (all, set) -> all.parameter(label, help, type, set));
    }

    protected final <T> Argument<T> optionalParameter(String label, String help, T usual) {
        return add(
                usual,
                (all, set) -> all.parameter(label, help, typeOf(usual), set).arity("0..1"));
    }

    protected final <T> Argument<T> optionalParameter(String label, String help, Class<T> type) {
        return add(null, (all, set) -> all.parameter(label, help, type, set).arity("0..1"));
    }

    /// Declares any number of positional parameters.
    protected final Argument<List<String>> parameters(String label, String help) {
        return add(List.of(), (all, set) -> all.parameters(label, help, set));
    }

    private <T> Argument<T> add(@Nullable T usual, BiConsumer<Arguments, Consumer<T>> declaration) {
        return include(new Argument<>(usual, declaration));
    }

    @SuppressWarnings("unchecked") // Default values are of final classes without type parameters.
    private static <T> Class<T> typeOf(T value) {
        return (Class<T>) value.getClass();
    }
}
