package io.althing.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.IGetter;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// A builder with which a command declares its options and positional parameters for picocli.
///
/// Commands do not use picocli's annotations, because the JVM generates classes to read
/// annotations, which takes a quarter of the run time of a short command. Most methods return
/// picocli's own builder, on which rarely used properties can be set.
public final class Arguments {
    private final CommandSpec spec;
    private final List<OptionSpec.Builder> options = new ArrayList<>();
    private final List<PositionalParamSpec.Builder> parameters = new ArrayList<>();

    private Arguments(CommandSpec spec) {
        this.spec = spec;
    }

    /// Converts a command to a picocli command.
    ///
    /// @param command a [Subcommand], a [HasArguments], or a [CommandLine]
    public static CommandLine commandLine(Object command) {
        if (command instanceof Subcommand named) {
            return named.create();
        }
        return command instanceof CommandLine ready ? ready : new CommandLine(specOf((HasArguments) command));
    }

    /// Returns picocli's model of the options and parameters that `declaring` declares.
    public static CommandSpec specOf(HasArguments declaring) {
        CommandSpec spec = CommandSpec.wrapWithoutInspection(declaring);
        Arguments arguments = new Arguments(spec);
        declaring.declare(arguments);
        arguments.options.forEach(each -> spec.addOption(each.build()));
        for (PositionalParamSpec.Builder each : arguments.parameters) {
            boolean isRequired = each.arity() == null || each.arity().min() > 0;
            spec.addPositional(each.required(isRequired).build());
        }
        return spec;
    }

    /// Sets the name and the description of a subcommand.
    public void name(String name, String... description) {
        spec.name(name).usageMessage().description(description);
    }

    /// Adds another name of the command.
    public void alias(String alias) {
        spec.aliases(alias);
    }

    /// Declares the option `--help`.
    public void help() {
        options.add(OptionSpec.builder("-h", "--help").usageHelp(true).description("show this help"));
    }

    /// Declares an option without a value.
    ///
    /// @param names the names of the option, separated by commas, such as `-y,--yes`
    public OptionSpec.Builder flag(String names, String description, Consumer<Boolean> field) {
        return option(names, "", description, boolean.class, field);
    }

    /// Declares an option with a string value.
    ///
    /// @param names the names of the option, separated by commas
    /// @param label the placeholder for the value in the help text
    public OptionSpec.Builder option(String names, String label, String description, Consumer<String> field) {
        return option(names, label, description, String.class, field);
    }

    /// Declares an option with a value of any type that picocli converts.
    public <T> OptionSpec.Builder option(
            String names, String label, String description, Class<T> type, Consumer<T> field) {
        return add(OptionSpec.builder(names.split(",")).type(type), label, description, field);
    }

    /// Declares an option with several values.
    public <T> OptionSpec.Builder list(
            String names, String label, String description, Class<T> type, Consumer<List<T>> field) {
        return add(
                OptionSpec.builder(names.split(",")).type(List.class).auxiliaryTypes(type), label, description, field);
    }

    /// Declares a repeatable option whose values have the form `NAME=VALUE`.
    public OptionSpec.Builder map(String name, String label, String description, Consumer<Map<String, String>> field) {
        OptionSpec.Builder builder =
                OptionSpec.builder(name).type(Map.class).auxiliaryTypes(String.class, String.class);
        return add(builder, label, description, field);
    }

    /// Declares the options of `part` as an optional group. A required option in the group is
    /// required only if another option of the group is given.
    public void together(HasArguments part) {
        Arguments members = new Arguments(spec);
        part.declare(members);
        ArgGroupSpec.Builder group = ArgGroupSpec.builder().exclusive(false);
        members.options.forEach(each -> group.addArg(each.build()));
        spec.addArgGroup(group.build());
    }

    /// Declares the next positional parameter as a string.
    public PositionalParamSpec.Builder parameter(String label, String description, Consumer<String> field) {
        return parameter(label, description, String.class, field);
    }

    /// Declares the next positional parameter, of any type that picocli converts.
    public <T> PositionalParamSpec.Builder parameter(
            String label, String description, Class<T> type, Consumer<T> field) {
        PositionalParamSpec.Builder builder =
                PositionalParamSpec.builder().type(type).index(String.valueOf(parameters.size()));
        return add(builder, label, description, field);
    }

    /// Declares a list of positional string parameters of any length.
    public PositionalParamSpec.Builder parameters(String label, String description, Consumer<List<String>> field) {
        PositionalParamSpec.Builder builder = PositionalParamSpec.builder()
                .type(List.class)
                .auxiliaryTypes(String.class)
                .arity("0..1")
                .hideParamSyntax(true);
        return add(builder, label, description, field);
    }

    private <T> OptionSpec.Builder add(
            OptionSpec.Builder builder, String label, String description, Consumer<T> field) {
        Binding<T> binding = new Binding<>(field);
        builder.description(description).getter(binding).setter(binding).hasInitialValue(false);
        options.add(label.isEmpty() ? builder : builder.paramLabel(label));
        return builder;
    }

    private <T> PositionalParamSpec.Builder add(
            PositionalParamSpec.Builder builder, String label, String description, Consumer<T> field) {
        Binding<T> binding = new Binding<>(field);
        builder.description(description).getter(binding).setter(binding).hasInitialValue(false);
        parameters.add(builder.paramLabel(label));
        return builder;
    }

    /// Passes each parsed value to the command's field. It also remembers the value, because
    /// picocli reads it back to add further elements to a list. picocli expects null before the
    /// first value.
    private static final class Binding<T> implements IGetter, ISetter {
        private final Consumer<T> field;
        private @Nullable Object value;

        Binding(Consumer<T> field) {
            this.field = field;
        }

        @Override
        // The cast is unchecked because picocli's interface does not know the type of the value.
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"})
        public <V> V get() {
            return (V) value;
        }

        @Override
        // The casts are unchecked for the same reason as in get().
        @SuppressWarnings({"unchecked", "NullAway"})
        public <V> V set(V next) {
            V previous = (V) value;
            value = next;
            field.accept((T) next);
            return previous;
        }
    }
}
