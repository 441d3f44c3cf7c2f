package io.althing.server.ctl;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.node.MemberStartException;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// A command that receives its flags as a map from name to value, so that it can pass some of them
/// on to the parser of `serve`.
final class FlagCommand implements Callable<Integer> {
    private final Terminal terminal;
    private final List<Flag> declared;
    private final Action action;
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

    /// The body of a command. It returns the text to print.
    interface Action {
        String run(FlagValues flagValues) throws IOException, MemberStartException;
    }

    /// The declaration of one flag.
    ///
    /// @param label the placeholder for the value in the help text, such as `DIR`; empty for a
    ///     switch
    /// @param variable the environment variable that has the flag's default; empty for none
    record Flag(String name, String label, String description, String variable) {
        static Flag of(String name, String label, String description) {
            return new Flag(name, label, description, "");
        }

        /// Declares a switch, which is given as `--name`, `--name=true` or `--name=false`.
        static Flag toggle(String name, String description) {
            return new Flag(name, "", description, "");
        }

        private OptionSpec option() {
            OptionSpec.Builder builder = OptionSpec.builder("--" + name).description(description);
            return label.isEmpty()
                    ? builder.type(Boolean.class)
                            .arity("0..1")
                            .fallbackValue("true")
                            .paramLabel("true|false")
                            .build()
                    : builder.type(String.class).arity("1").paramLabel(label).build();
        }
    }

    private FlagCommand(Terminal terminal, List<Flag> declared, Action action) {
        this.declared = declared;
        this.terminal = terminal;
        this.action = action;
    }

    /// Creates a command that runs `action`.
    ///
    /// @param plain the placeholder for the positional arguments in the help text, such as `FILE`;
    ///     empty if the command has none
    static CommandLine of(
            Terminal terminal, String name, String description, String plain, List<Flag> flags, Action action) {
        CommandSpec spec = new FlagCommand(terminal, flags, action).spec.name(name);
        spec.usageMessage().description(description);
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("this text")
                .build());
        flags.forEach(each -> spec.addOption(each.option()));
        if (!plain.isEmpty()) {
            spec.addPositional(PositionalParamSpec.builder()
                    .paramLabel(plain)
                    .hideParamSyntax(true)
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .arity("0..*")
                    .build());
        }
        return new CommandLine(spec);
    }

    @Override
    public Integer call() {
        try {
            terminal.out().println(action.run(arguments()));
            return 0;
        } catch (IOException e) {
            throw CommandFailure.failed(FileErrors.explain(e));
        } catch (MemberStartException | EngineFailure e) {
            throw CommandFailure.failed(String.valueOf(e.getMessage()));
        }
    }

    private FlagValues arguments() {
        CommandLine line = spec.commandLine();
        Map<String, String> flags = new TreeMap<>();
        for (Flag each : declared) {
            if (!terminal.variable(each.variable).isEmpty()) {
                flags.put(each.name, terminal.variable(each.variable));
            }
        }
        for (OptionSpec each : line.getParseResult().matchedOptions()) {
            Object value = each.getValue();
            flags.put(each.longestName().replaceFirst("^--?", ""), String.valueOf(value));
        }
        List<String> plain = new ArrayList<>();
        // picocli returns one match for each value, and each match has all the values. So use only the first match.
        line.getParseResult().matchedPositionals().stream()
                .findFirst()
                .ifPresent(all -> plain.addAll(all.originalStringValues()));
        return new FlagValues(plain, flags);
    }
}
