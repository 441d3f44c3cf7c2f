package io.althing.cli.command;

import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// A command of `ctl`. The object is created only when it is needed: to describe all commands takes
/// longer than most of them run.
///
/// @param description lines; the overview shows the first
/// @param command returns [HasArguments] or a [CommandLine]
public record Subcommand(String name, List<String> description, Supplier<Object> command) {
    public static Subcommand of(String name, Supplier<Object> command, String... description) {
        return new Subcommand(name, List.of(description), command);
    }

    /// Adds the command to `root`, ready to run.
    public void addTo(CommandLine root) {
        add(root, Arguments.commandLine(command.get()));
    }

    /// Adds only the name and the description to `root`, for its help.
    public void mentionIn(CommandLine root) {
        add(root, new CommandLine(CommandSpec.create()));
    }

    private void add(CommandLine root, CommandLine line) {
        line.getCommandSpec().usageMessage().description(description.toArray(String[]::new));
        root.addSubcommand(name, line);
    }
}
