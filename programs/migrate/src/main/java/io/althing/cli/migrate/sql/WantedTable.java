package io.althing.cli.migrate.sql;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A table whose rows the caller wants to read.
///
/// @param name in lower case
/// @param signature the columns, in lower case, that tell this table from an application's own
///     table with the same name
/// @param definition the columns and keys that are assumed if the scripts do not create the table
public record WantedTable(String name, List<String> signature, String definition) {
    /// Describes a table.
    ///
    /// @param signature the names of columns, separated by spaces
    public static WantedTable of(String name, String signature, String definition) {
        return new WantedTable(
                name.toLowerCase(Locale.ROOT),
                List.of(signature.toLowerCase(Locale.ROOT).split(" ")),
                definition);
    }

    /// Returns the statement that creates the table with its assumed definition.
    Statement creation(Path file) {
        byte[] text = ("CREATE TABLE assumed " + definition).getBytes(StandardCharsets.UTF_8);
        try (var script = new SqlScript(file, new ByteArrayInputStream(text), new Session())) {
            return Objects.requireNonNull(script.next());
        } catch (IOException e) {
            throw new IllegalStateException("the definition of the table " + name + " is invalid", e);
        }
    }

    /// Returns whether a statement names all columns of the signature.
    boolean isDescribedBy(Statement statement) {
        return signature.stream().allMatch(column -> names(statement, column));
    }

    private static boolean names(Statement statement, String name) {
        return statement.tokens().stream()
                .anyMatch(token -> token.isName() && token.text().equalsIgnoreCase(name));
    }

    /// Returns the first of some tables that a script creates or fills. A script is searched only up
    /// to its first error.
    public static Optional<WantedTable> firstIn(Path script, List<WantedTable> tables) throws IOException {
        try (var statements = SqlScript.open(script, new Session())) {
            while (nextOrEnd(statements) instanceof Statement statement) {
                for (WantedTable table : tables) {
                    if (statement.at(0).is("CREATE", "INSERT", "REPLACE")
                            && names(statement, table.name)
                            && table.isDescribedBy(statement)) {
                        return Optional.of(table);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static @Nullable Statement nextOrEnd(SqlScript statements) {
        try {
            return statements.next();
        } catch (IOException _) {
            return null;
        }
    }
}
