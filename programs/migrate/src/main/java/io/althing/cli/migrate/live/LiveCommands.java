package io.althing.cli.migrate.live;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.Terminal;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine;

/// Builds the subcommands of `migrate` for live migrations.
public final class LiveCommands {
    private LiveCommands() {}

    /// Returns the commands, each a [HasArguments] or a [CommandLine].
    ///
    /// @param systems creates the kinds of source, each time as new objects
    public static List<Object> of(Terminal terminal, Supplier<List<SourceKind>> systems) {
        return List.of(
                group(
                        "check",
                        "Show what a running system uses that would not work here.",
                        systems,
                        each -> new CheckCommand(terminal, each)),
                group(
                        "follow",
                        "Copy a running system, and then its changes.",
                        systems,
                        each -> new FollowCommand(terminal, each)),
                group(
                        "verify",
                        "Compare both sides of a migration while they run.",
                        systems,
                        each -> new LiveVerifyCommand(terminal, each)),
                new MoveCommand(terminal, true),
                new MoveCommand(terminal, false),
                new ResumeCommand(terminal),
                new ReplacedItems(terminal),
                new FinishCommand(terminal),
                new MigrationStatus(terminal));
    }

    private static CommandLine group(
            String name, String description, Supplier<List<SourceKind>> systems, Function<SourceKind, Object> command) {
        CommandLine group = CommandGroup.of(systems.get().stream().map(command).toArray());
        group.getCommandSpec().name(name).usageMessage().description(description);
        return group;
    }
}
