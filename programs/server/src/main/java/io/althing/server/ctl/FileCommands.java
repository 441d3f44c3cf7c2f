package io.althing.server.ctl;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Terminal;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import java.util.List;
import java.util.function.Supplier;

/// Lists the commands of `ctl` that work on a member's files. They are part of the server because
/// the SDK cannot read or write those files.
public final class FileCommands {
    private FileCommands() {}

    /// Gives the commands access to the server's flag parser, and lets them start a member.
    public interface ServeFlagParser {
        /// Parses flags in the same way as `serve`, and returns the options of the member that they
        /// describe.
        MemberOptions member(List<String> serveFlags);

        /// Starts a member in this process, with exactly these flags of `serve`.
        StartedMember start(List<String> serveFlags, FatalErrorHandler fatalErrorHandler) throws MemberStartException;
    }

    /// A member that runs in this process until it is closed.
    public record StartedMember(Member member, Runnable stop) implements AutoCloseable {
        @Override
        public void close() {
            stop.run();
        }
    }

    /// Returns the commands `init`, `reset-root-password`, `snapshot`, `history` and `backup`,
    /// and those of the group `team` that work on a team's data.
    ///
    /// @param serveFlagParser supplies the parser. It is called only when a command is used,
    ///     because `ctl.jar` must be able to list these commands without the server's libraries.
    public static List<Subcommand> commands(Supplier<ServeFlagParser> serveFlagParser, Terminal terminal) {
        return List.of(
                Subcommand.of("team export", () -> new TeamDataCommand(TeamDataCommand.Kind.EXPORT)),
                Subcommand.of("team restore", () -> new TeamDataCommand(TeamDataCommand.Kind.RESTORE)),
                Subcommand.of("team delete-data", () -> new TeamDataCommand(TeamDataCommand.Kind.DELETE)),
                Subcommand.of(
                        "init",
                        () -> InitCommand.of(terminal),
                        "Write the settings, certificates and master key for a new cluster on these hosts."),
                Subcommand.of(
                        ResetRootPasswordCommand.NAME,
                        () -> ResetRootPasswordCommand.of(terminal),
                        ResetRootPasswordCommand.SUMMARY),
                Subcommand.of(
                        "snapshot",
                        () -> CommandGroup.of(
                                Subcommand.of(
                                        "save",
                                        SnapshotSaveCommand::new,
                                        "Save a snapshot of one member. It is encrypted if the member"
                                                + " has a master key."),
                                SnapshotRestoreCommand.of(serveFlagParser.get(), terminal),
                                new SnapshotStatusCommand(terminal),
                                SnapshotDecryptCommand.of(terminal)),
                        "Snapshots in etcd's format: save, restore, status, decrypt."),
                Subcommand.of(
                        "history",
                        () -> HistoryCommands.of(serveFlagParser.get()),
                        "Two histories of the data that differ: compare, set-aside."),
                Subcommand.of(
                        "backup",
                        () -> BackupCommands.of(serveFlagParser.get(), terminal),
                        "Backups that `serve --backup-to` makes: list, verify, drill."));
    }
}
