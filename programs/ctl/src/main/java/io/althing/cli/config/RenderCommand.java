package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/// The command `config render`. It writes a namespace as environment variables or as a file, for a
/// program that cannot read its configuration from the cluster.
final class RenderCommand extends NamespaceCommand {
    /// The output formats.
    enum Target {
        /// Lines of `NAME=value`, for `docker run --env-file` and systemd's `EnvironmentFile`.
        ENV,
        /// `export` statements, for `eval` in a shell.
        SHELL,
        JSON,
        /// The file itself, without conversion.
        FILE
    }

    private final Argument<Target> target =
            option("--as", "env|shell|json|file", "env by default; file: unchanged", Target.ENV);
    private final Argument<String> prefix = option("--prefix", "TEXT", "of the names of variables");
    private final Argument<Path> to =
            option("--to", "FILE", "replace this file, readable only for you, instead of standard output", Path.class);

    @Override
    protected void execute(Althing althing) throws IOException {
        String rendered = render(read(althing));
        Path file = to.orNull();
        if (file == null) {
            commonOptions.terminal().out().print(rendered);
            return;
        }
        Path folder = file.toAbsolutePath().getParent();
        // Use a temporary file, which only its owner can read, and rename it, so that no program sees a partial
        // file.
        Path temporary = Files.createTempFile(folder, "althing", ".tmp");
        Files.writeString(temporary, rendered);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private String render(ConfigFile file) {
        if (target.get() == Target.FILE) {
            return file.text();
        }
        if (!file.hasItems()) {
            throw CommandFailure.failed(
                    name() + ": a file of the format " + file.format() + " has no items: use --as file");
        }
        SortedMap<String, String> items;
        try {
            items = file.items();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.failed(name() + ": " + e.getMessage());
        }
        if (target.get() == Target.JSON) {
            return Json.from(items) + "\n";
        }
        StringBuilder lines = new StringBuilder();
        Map<String, String> keys = new HashMap<>();
        items.forEach((key, value) -> {
            String variable =
                    (prefix.get() + key).replaceAll("[^A-Za-z0-9]+", "_").toUpperCase(Locale.ROOT);
            String other = keys.put(variable, key);
            if (other != null) {
                throw CommandFailure.failed("the items " + other + " and " + key + " are both the variable " + variable
                        + ": rename one, or use --as json");
            }
            lines.append(line(key, variable, value)).append('\n');
        });
        return lines.toString();
    }

    private String line(String key, String variable, String value) {
        if (target.get() == Target.SHELL) {
            return "export " + variable + "='" + value.replace("'", "'\\''") + "'";
        }
        if (value.contains("\n")) {
            throw CommandFailure.failed(
                    "the item " + key + " has several lines, which an environment file cannot have: use --as shell");
        }
        return variable + "=" + value;
    }
}
