package io.althing.cli.config;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.Terminal;
import picocli.CommandLine;

/// Builds the group of `config` commands.
public final class ConfigCommands {
    private ConfigCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new PublishConfigCommand(terminal),
                new ReleaseCommands.Get(terminal),
                new ListNamespacesCommand(terminal),
                new ShowNamespaceCommand(terminal),
                new ReleaseCommands.History(terminal),
                new DiffCommand(terminal),
                new ReleaseCommands.Rollback(terminal),
                new ReleaseCommands.Remove(terminal),
                new ReleaseCommands.EndCanary(terminal),
                new DraftCommands.Edit(terminal),
                new DraftCommands.Review(terminal),
                new DraftCommands.ReleaseDraft(terminal),
                new RenderCommand(terminal),
                new FolderCommands.Export(terminal),
                new FolderCommands.Import(terminal));
    }
}
