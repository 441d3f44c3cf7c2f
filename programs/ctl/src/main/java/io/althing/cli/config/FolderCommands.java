package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.config.FolderComparison.Difference;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigAdmin.Summary;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Commands that copy configuration between the cluster and a folder.
final class FolderCommands {
    /// The maximum number of changed files in one import. They are all released together, in one
    /// request.
    private static final int FILES_MAX = 100;

    private FolderCommands() {}

    private static String files(int count) {
        return count + (count == 1 ? " file" : " files");
    }

    static final class Export extends ClusterCommand {
        private final ListNamespacesCommand.Filter filter = include(new ListNamespacesCommand.Filter());
        private final Argument<Path> folder = parameter("FOLDER", "", Path.class);

        @Override
        protected void execute(Althing althing) throws IOException {
            int count = 0;
            var target = new ConfigFolder(folder.get());
            Set<ConfigName> all = filter.list(althing).stream()
                    .filter(each -> each.release() != 0)
                    .map(Summary::name)
                    .collect(Collectors.toSet());
            target.writeLists(all);
            for (ConfigName name : all) {
                for (Release release :
                        althing.configAdmin().describe(name).await().releases()) {
                    target.write(name, release.file(), all);
                    count++;
                }
            }
            commonOptions.print("wrote " + files(count) + " to " + folder, "files", count);
        }
    }

    static final class Import extends ClusterCommand {
        private final Argument<Path> folder = parameter("FOLDER", "with files at " + ConfigFolder.LAYOUT, Path.class);
        private final FolderComparison comparison = include(new FolderComparison());
        private final Argument<String> reason =
                option("--reason", "TEXT", "shown in the history, such as the Git commit");

        @Override
        protected void execute(Althing althing) throws IOException {
            List<Difference> differences = comparison.compare(althing, folder.get());
            if (differences.isEmpty()) {
                commonOptions.print("the cluster has these files already", "released", 0);
                return;
            }
            if (differences.size() > FILES_MAX) {
                throw CommandFailure.failed(differences.size() + " files differ, and at most " + FILES_MAX
                        + " can be released together: import a part of the folder first");
            }
            long revision = althing.configAdmin()
                    .publish(
                            differences.stream()
                                    .map(each -> new Publication(each.name(), each.file(), each.release()))
                                    .toList(),
                            reason.get())
                    .await();
            if (!commonOptions.isStructured()) {
                differences.forEach(
                        each -> commonOptions.print(EscapedText.cell(each.name().path())));
            }
            commonOptions.print(
                    "released " + files(differences.size()) + " as release " + revision,
                    Json.of("released", differences.size()).with("release", revision));
        }
    }
}
