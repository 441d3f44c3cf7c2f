package io.althing.testkit.database;

import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The databases that [DatabaseServer] starts.
public enum DatabaseKind {
    POSTGRESQL("postgres", "postgresql"),
    MARIADB("mariadbd", "mariadb-server-core");

    private final String program;
    private final String debianPackage;

    DatabaseKind(String program, String debianPackage) {
        this.program = program;
        this.debianPackage = debianPackage;
    }

    /// Returns a message that lists the databases that are not installed and says how to install
    /// them. The result is empty if all are installed.
    public static Optional<String> missing(DatabaseKind... kinds) {
        List<DatabaseKind> missing = Arrays.stream(kinds)
                .distinct()
                .filter(kind -> kind.executable().isEmpty())
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("not installed: "
                        + missing.stream().map(kind -> kind.program).collect(Collectors.joining(", "))
                        + ". Debian, Ubuntu: apt-get install "
                        + missing.stream().map(kind -> kind.debianPackage).collect(Collectors.joining(" ")));
    }

    /// Finds the server's executable on the `PATH`, or in the folders where Debian's packages
    /// install it.
    Optional<Path> executable() {
        return ForeignPrograms.lookUp(program).map(DatabaseKind::withoutLinks);
    }

    /// Resolves symbolic links, because tools such as `initdb` are in the folder of the real
    /// executable.
    private static Path withoutLinks(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException _) {
            return file;
        }
    }
}
