package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigAdmin.Summary;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Commands that copy configuration between the cluster and a folder.
final class FolderCommands {
    /// The files of one request are released together.
    private static final int FILES_MAX = 100;

    private FolderCommands() {}

    /// A file of a folder that differs from the current release.
    ///
    /// @param release the current one; 0 if there is none
    /// @param before the text of the current release
    record Difference(ConfigName name, ConfigFile file, long release, String before) {}

    /// Compares a folder with the cluster. Namespaces without a file in the folder are left out.
    static List<Difference> compare(Althing althing, Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw CommandFailure.misused("there is no folder " + folder);
        }
        Map<ConfigName, ConfigFile> files;
        try {
            files = new ConfigFolder(folder).read();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        } catch (CharacterCodingException _) {
            throw CommandFailure.misused("the folder " + folder + " has files that are not text in UTF-8");
        }
        List<Difference> differences = new ArrayList<>();
        files.forEach((name, file) -> {
            List<Release> current = althing.configAdmin().describe(name).await().releases();
            if (current.isEmpty()) {
                checkNotMisnamed(althing, name, files.keySet());
                differences.add(new Difference(name, file, 0, ""));
                return;
            }
            Release release = current.getFirst();
            boolean isSame =
                    release.file().text().equals(file.text()) && release.file().format() == file.format();
            if (!isSame) {
                // Labels belong to protocols, and are not in the folder.
                var labelled = new ConfigFile(
                        file.format(), file.text(), release.file().labels());
                differences.add(new Difference(
                        name, labelled, release.revision(), release.file().text()));
            }
        });
        return differences;
    }

    /// The file `application.properties` is probably meant for the namespace `application` if only
    /// that one exists. A new namespace beside it would reach none of its programs.
    private static void checkNotMisnamed(Althing althing, ConfigName name, Set<ConfigName> inFolder) {
        String ending = "." + ConfigFile.Format.PROPERTIES.extension();
        if (!name.name().endsWith(ending) || name.name().equals(ending)) {
            return;
        }
        ConfigName shorter =
                ConfigName.parse(name.path().substring(0, name.path().length() - ending.length()));
        if (!inFolder.contains(shorter)
                && !althing.configAdmin().describe(shorter).await().releases().isEmpty()) {
            throw CommandFailure.failed("the file " + name + " would be a new namespace beside " + shorter.name()
                    + ": to change that one, rename the file to "
                    + ConfigFolder.path(shorter, ConfigFile.Format.PROPERTIES).getFileName()
                    + "; to have both, export that one into the folder, too");
        }
    }

    static final class Export extends ClusterCommand {
        private ListCommand.Filter filter = new ListCommand.Filter();
        private Path folder = Path.of("");

        Export(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "export",
                    "Write the current releases to a folder, one file each, for Git. Secrets stay encrypted.");
            filter.declare(arguments);
            arguments.parameter("FOLDER", "", Path.class, value -> folder = value);
        }

        @Override
        protected void execute(Althing althing) throws IOException {
            int count = 0;
            for (Summary each : filter.list(althing)) {
                for (Release release :
                        althing.configAdmin().describe(each.name()).await().releases()) {
                    new ConfigFolder(folder).write(each.name(), release.file());
                    count++;
                }
            }
            commonOptions.print("wrote " + count + " files to " + folder, "files", count);
        }
    }

    static final class Import extends ClusterCommand {
        private Path folder = Path.of("");

        private String reason = "";

        Import(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "import",
                    "Release the files of a folder that differ from the current releases, together."
                            + " `config diff FOLDER` shows them before. Namespaces without a file in the folder stay.");
            arguments.parameter("FOLDER", "", Path.class, value -> folder = value);
            arguments.option(
                    "--reason", "TEXT", "shown in the history, such as the Git commit", value -> reason = value);
        }

        @Override
        protected void execute(Althing althing) throws IOException {
            List<Difference> differences = compare(althing, folder);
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
                            reason)
                    .await();
            if (!commonOptions.isStructured()) {
                differences.forEach(
                        each -> commonOptions.print(EscapedText.cell(each.name().path())));
            }
            commonOptions.print(
                    "released " + differences.size() + " files as release " + revision,
                    "released",
                    differences.size(),
                    "release",
                    revision);
        }
    }
}
