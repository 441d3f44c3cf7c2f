package io.althing.cli.command;

import io.althing.cli.terminal.Terminal;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// A named command of `ctl`. The command object is created only when it is needed, because
/// creating all commands takes longer than most commands take to run.
///
/// @param description the lines of the description; the overview shows only the first line
/// @param command creates the command, as a [HasArguments] or a [CommandLine]
public record Subcommand(String name, List<String> description, Supplier<Object> command) {
    public static Subcommand of(String name, Supplier<Object> command, String... description) {
        return new Subcommand(name, List.of(description), command);
    }

    /// Adds the command to `root`, ready to run.
    public void addTo(CommandLine root, Terminal terminal) {
        CommandLine line = create();
        attach(terminal, line);
        root.addSubcommand(line);
    }

    CommandLine create() {
        return named(Arguments.commandLine(command.get()));
    }

    private static void attach(Terminal terminal, CommandLine line) {
        if (line.getCommandSpec().userObject() instanceof CtlCommand created) {
            created.commonOptions.attach(terminal);
        }
        line.getSubcommands().values().forEach(each -> attach(terminal, each));
    }

    /// Adds only the command's name and description to `root`, without creating the command. That
    /// is enough for help texts and suggestions.
    public void mentionIn(CommandLine root) {
        root.addSubcommand(named(new CommandLine(CommandSpec.create())));
    }

    private CommandLine named(CommandLine line) {
        line.getCommandSpec().name(name).usageMessage().description(description.toArray(String[]::new));
        return line;
    }
}
