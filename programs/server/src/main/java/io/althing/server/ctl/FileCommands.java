package io.althing.server.ctl;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Terminal;
import io.althing.node.MemberOptions;
import java.util.List;
import java.util.function.Supplier;

/// The commands of `ctl` that work on files of members, which the SDK cannot do.
public final class FileCommands {
    private FileCommands() {}

    /// What the commands need from the server.
    public interface ServeFlagParser {
        /// Reads flags as `serve` does.
        MemberOptions member(List<String> serveFlags);
    }

    /// @param serveFlagParser asked for only when a command runs: `ctl.jar` lists these commands
    ///     without the server's libraries
    public static List<Subcommand> commands(Supplier<ServeFlagParser> serveFlagParser, Terminal terminal) {
        return List.of(
                Subcommand.of(
                        "init",
                        () -> InitCommand.of(terminal),
                        "Write the settings, certificates and master key for a new cluster on these hosts."),
                Subcommand.of(
                        "snapshot",
                        () -> CommandGroup.of(
                                new SnapshotSaveCommand(terminal),
                                SnapshotRestoreCommand.of(serveFlagParser.get(), terminal),
                                new SnapshotStatusCommand(terminal)),
                        "Snapshots in etcd's format: save, restore, status."),
                Subcommand.of(
                        "backup",
                        () -> BackupCommands.of(terminal),
                        "Backups that `serve --backup-to` makes: list, verify."));
    }
}
