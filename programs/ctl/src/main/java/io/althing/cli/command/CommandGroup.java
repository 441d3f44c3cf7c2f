package io.althing.cli.command;

import picocli.CommandLine;

/// A command that only groups subcommands, such as `member`.
public final class CommandGroup implements HasArguments {
    private CommandGroup() {}

    /// Creates a group of subcommands.
    ///
    /// @param commands the subcommands, each a [HasArguments] or a [CommandLine]
    public static CommandLine of(Object... commands) {
        return below(new CommandGroup(), commands);
    }

    /// Returns a command that can run by itself, and also has subcommands.
    public static CommandLine below(HasArguments parent, Object... commands) {
        CommandLine group = Arguments.commandLine(parent);
        for (Object each : commands) {
            group.addSubcommand(Arguments.commandLine(each));
        }
        return group;
    }

    @Override
    public void declare(Arguments arguments) {
        arguments.help();
    }
}
