package io.althing.cli.command;

import picocli.CommandLine;

/// A command with subcommands.
public final class CommandGroup implements HasArguments {
    private CommandGroup() {}

    /// @param commands [HasArguments] or [CommandLine]
    public static CommandLine of(Object... commands) {
        CommandLine group = Arguments.commandLine(new CommandGroup());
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
