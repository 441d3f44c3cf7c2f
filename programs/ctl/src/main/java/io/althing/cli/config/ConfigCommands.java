package io.althing.cli.config;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/// Builds the group of `config` commands.
public final class ConfigCommands {
    private ConfigCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Stream.of(releases(), drafts(), files()).flatMap(List::stream).toArray());
    }

    private static List<Subcommand> releases() {
        return List.of(
                Subcommand.of(
                        "publish",
                        PublishConfigCommand::new,
                        "Release a file for all clients, or with one of the --canary options for some of them."),
                Subcommand.of(
                        "get",
                        ReleaseCommands.Get::new,
                        "Print the file as clients get it, with inherited items,"
                                + " and with secrets in the clear if you may read them."),
                Subcommand.of(
                        "list",
                        ListNamespacesCommand::new,
                        "Show the namespaces with their releases and numbers of clients."),
                Subcommand.of(
                        "show",
                        ShowNamespaceCommand::new,
                        "Show the current release, canaries and draft, and which client has which release."),
                Subcommand.of("history", ReleaseCommands.History::new, "Show the releases, the newest first."),
                Subcommand.of(
                        "diff",
                        DiffCommand::new,
                        "Show what an import of a folder would change; or, with --app, what has changed"
                                + " between two releases."),
                Subcommand.of(
                        "rollback",
                        ReleaseCommands.Rollback::new,
                        "Release the file of an earlier release again, for all clients."),
                Subcommand.of(
                        "remove",
                        ReleaseCommands.Remove::new,
                        "Leave a namespace without a file. Running programs keep their last values; the history"
                                + " stays."),
                Subcommand.of(
                        "end-canary",
                        ReleaseCommands.EndCanary::new,
                        "End a canary: its clients get the release of the others again."));
    }

    private static List<Subcommand> drafts() {
        return List.of(
                Subcommand.of(
                        "edit",
                        DraftCommands.Edit::new,
                        "Edit the draft, or the current release as a new draft, in $VISUAL or $EDITOR. If another"
                                + " change came first, the editor opens again with both."),
                Subcommand.of("review", DraftCommands.Review::new, "Approve or reject the draft of another user."),
                Subcommand.of(
                        "release",
                        DraftCommands.ReleaseDraft::new,
                        "Release the draft for all clients, now or at a time."));
    }

    private static List<Subcommand> files() {
        return List.of(
                Subcommand.of(
                        "render",
                        RenderCommand::new,
                        "Write the items of a namespace as environment variables: `db.max-size` becomes"
                                + " `DB_MAX_SIZE`. For programs that read them, or a file, at their start."),
                Subcommand.of(
                        "export",
                        FolderCommands.Export::new,
                        "Write the current releases to a folder, one file each, for Git. Secrets stay encrypted."),
                Subcommand.of(
                        "import",
                        FolderCommands.Import::new,
                        "Release the files of a folder that differ from the current releases, together."
                                + " `config diff FOLDER` shows them before. Namespaces without a file in the"
                                + " folder stay."));
    }
}
