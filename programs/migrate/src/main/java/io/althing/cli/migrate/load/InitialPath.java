package io.althing.cli.migrate.load;

import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A value of `--init`, which is `[NAMESPACE[/GROUP]=]PATH`.
///
/// @param namespace Nacos' namespace, or the environment for a dump of Apollo; may be empty
/// @param group Nacos' group; may be empty
public record InitialPath(Path path, String namespace, String group) {
    /// A path that has an equals sign can begin with `./` or `/`.
    private static final Pattern PLACED = Pattern.compile("(\\w[\\w-]*)(?:/([\\w.:-]+))?=(.+)");

    /// Parses a value.
    ///
    /// @throws java.nio.file.InvalidPathException if the path is not valid
    public static InitialPath parse(String value) {
        Matcher placed = PLACED.matcher(value);
        return placed.matches()
                ? new InitialPath(Path.of(placed.group(3)), placed.group(1), Objects.toString(placed.group(2), ""))
                : new InitialPath(Path.of(value), "", "");
    }

    @Override
    public String toString() {
        return (namespace.isEmpty() ? "" : namespace + (group.isEmpty() ? "" : "/" + group) + "=") + path;
    }
}
