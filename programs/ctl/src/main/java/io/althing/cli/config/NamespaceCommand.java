package io.althing.cli.config;

import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.error.NotFoundException;
import java.util.List;

/// The base class of the `config` commands that work on one namespace.
abstract class NamespaceCommand extends ClusterCommand {
    private final NamespaceOptions namespaceOptions = include(new NamespaceOptions());

    ConfigName name() {
        return namespaceOptions.name();
    }

    /// Returns the current release.
    Release current(Althing althing) {
        List<Release> releases = althing.configAdmin().describe(name()).await().releases();
        if (releases.isEmpty()) {
            throw noRelease();
        }
        return releases.getFirst();
    }

    /// Returns the file as a client receives it.
    ConfigFile read(Althing althing) {
        try {
            return althing.configs().read(name()).await();
        } catch (NotFoundException _) {
            throw noRelease();
        }
    }

    private CommandFailure noRelease() {
        return CommandFailure.failed(
                "the namespace " + name() + " has no release; `config list` shows all that you may read");
    }

    /// Prints the result of a change.
    void reportChange(String what, long revision) {
        commonOptions.print(
                what + " as release " + revision, Json.of("namespace", name()).with("release", revision));
    }

    /// Returns the file format that the extension in the namespace's name indicates. Without a
    /// known extension, returns the properties format, which such namespaces usually have.
    final ConfigFile.Format formatOfNamespace() {
        ConfigFile.Format format = ConfigFile.Format.ofFile(name().name());
        return format == ConfigFile.Format.TEXT && !name().name().endsWith(".txt")
                ? ConfigFile.Format.PROPERTIES
                : format;
    }
}
