package io.althing.cli.migrate.compose;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.load.InitialContent;
import io.althing.cli.migrate.load.InitialPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A file or folder that the new service mounts and passes to `--init`.
///
/// @param scope the `NAMESPACE/GROUP=` of `--init`, or an empty string
record InitialMount(String scope, Path path) {
    private static final String SCRIPTS_OF_DATABASE = "/docker-entrypoint-initdb.d";

    /// Matches a later script that fills the tables of a dump without naming their columns.
    private static final Pattern ROWS_OF_DUMP =
            Pattern.compile("(?i)\\bINTO\\s+(\\S+\\.)?`?(config_info|tenant_info|Release)`?\\s*VALUES");

    /// Finds the dumps of replaced systems among the scripts that databases run at their first
    /// start, and adds the paths that the user has named.
    ///
    /// @param named values of the form `[NAMESPACE[/GROUP]=]PATH`
    static List<InitialMount> find(ServiceSelection selection, List<String> named) throws IOException {
        List<InitialMount> found = new ArrayList<>();
        for (ComposeService service : selection.kept()) {
            // The scripts of PostgreSQL are in another dialect.
            if (service.image().contains("postgres")) {
                continue;
            }
            List<Path> scripts = service.mounts().stream()
                    .filter(mount -> mount.target().startsWith(SCRIPTS_OF_DATABASE))
                    .flatMap(mount -> mount.files().stream())
                    .filter(Files::isReadable)
                    .toList();
            for (Path script : scripts) {
                Optional<Middleware> system = systemOfDump(script);
                boolean addsRows = system.isEmpty()
                        && !found.isEmpty()
                        && ROWS_OF_DUMP.matcher(ProjectFiles.textOf(script)).find();
                if ((addsRows && script.toString().endsWith(".sql"))
                        || system.filter(selection.systems()::contains).isPresent()) {
                    found.add(new InitialMount("", script));
                }
            }
        }
        named.forEach(each -> found.add(parse(each)));
        List<InitialMount> mounts = found.stream().distinct().toList();
        check(mounts);
        return mounts;
    }

    /// Reads the files as the member will, so that a bad file fails now and not in the container.
    private static void check(List<InitialMount> mounts) {
        List<InitialPath> paths = mounts.stream()
                .map(each -> InitialPath.parse(each.scope + each.path))
                .toList();
        try {
            InitialContent.read(paths, new InitialContent.Names("default", "default", "default"));
        } catch (IOException e) {
            throw CommandFailure.failed(
                    "Althing would refuse its initial data, so no file was written: " + e.getMessage());
        }
    }

    private static Optional<Middleware> systemOfDump(Path script) throws IOException {
        return InitialFile.kindOf(script).flatMap(kind -> {
            if (kind == InitialFile.Kind.NACOS_DUMP) {
                return Optional.of(Middleware.NACOS);
            }
            return kind == InitialFile.Kind.APOLLO_DUMP ? Optional.of(Middleware.APOLLO) : Optional.empty();
        });
    }

    private static InitialMount parse(String value) {
        int pathAt = Files.exists(Path.of(value)) ? 0 : value.indexOf('=') + 1;
        Path path = Path.of(value.substring(pathAt));
        if (!Files.exists(path)) {
            throw CommandFailure.misused("--init names " + path + ", which does not exist");
        }
        return new InitialMount(
                value.substring(0, pathAt), path.toAbsolutePath().normalize());
    }

    /// Returns the path as a Compose file in `folder` spells it.
    String relativeTo(Path folder) {
        String relative = folder.relativize(path).toString();
        return relative.startsWith("..") ? relative : "./" + relative;
    }
}
