package io.althing.cli.migrate.live;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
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
    public static List<Object> of(Supplier<List<SourceKind>> systems) {
        return List.of(
                group(
                        "check",
                        "Show what a running system uses that would not work here.",
                        systems,
                        each -> new CheckCommand(each)),
                group(
                        "follow",
                        "Copy a running system, and then its changes.",
                        systems,
                        each -> new FollowCommand(each)),
                group(
                        "verify",
                        "Compare both sides of a migration while they run.",
                        systems,
                        each -> new LiveVerifyCommand(each)),
                new MoveCommand(true),
                new MoveCommand(false),
                Subcommand.of(
                        "resume",
                        ResumeCommand::new,
                        "Continue a migration that has stopped because one side has gone back in time."),
                Subcommand.of(
                        "recover",
                        ReplacedItems::new,
                        "List the items that a follower has replaced, or write them into the cluster.",
                        "The follower keeps them for 30 days in ~/.local/state/althing/replaced, or"
                                + " below $XDG_STATE_HOME."),
                Subcommand.of(
                        "finish",
                        FinishCommand::new,
                        "End a migration: changes no longer flow back, and the follower exits."),
                Subcommand.of(
                        "status",
                        MigrationStatus::new,
                        "Show the phase, the lag and the differences of each live migration."));
    }

    private static CommandLine group(
            String name, String description, Supplier<List<SourceKind>> systems, Function<SourceKind, Object> command) {
        CommandLine group = CommandGroup.of(systems.get().stream().map(command).toArray());
        group.getCommandSpec().name(name).usageMessage().description(description);
        return group;
    }
}
