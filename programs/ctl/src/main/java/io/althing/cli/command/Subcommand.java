package io.althing.cli.command;

import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// A top-level command of `ctl`. The command object is created only when it is needed, because
/// creating all commands takes longer than most commands take to run.
///
/// @param description the lines of the description; the overview shows only the first line
/// @param command creates the command, as a [HasArguments] or a [CommandLine]
public record Subcommand(String name, List<String> description, Supplier<Object> command) {
    public static Subcommand of(String name, Supplier<Object> command, String... description) {
        return new Subcommand(name, List.of(description), command);
    }

    /// Adds the command to `root`, ready to run.
    public void addTo(CommandLine root) {
        add(root, Arguments.commandLine(command.get()));
    }

    /// Adds only the command's name and description to `root`, without creating the command. That
    /// is enough for help texts and suggestions.
    public void mentionIn(CommandLine root) {
        add(root, new CommandLine(CommandSpec.create()));
    }

    private void add(CommandLine root, CommandLine line) {
        line.getCommandSpec().usageMessage().description(description.toArray(String[]::new));
        root.addSubcommand(name, line);
    }
}
