package io.althing.cli.migrate.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.cli.migrate.initial.DumpTables;
import io.althing.testkit.database.DatabaseKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares the rows that the model reads from generated scripts with those that MariaDB has after
/// it has imported the same scripts.
class DumpDifferentialTest {
    /// The reasons for which the model may refuse a script that MariaDB accepts. In each case
    /// MariaDB replaces characters, rolls a change back, or chooses ids by its own rules.
    private static final String ALLOWED_REFUSAL =
            "(?s).*(not valid in the character set|that the character set \\w+ lacks"
                    + "|ROLLBACK is not supported"
                    + "|LAST_INSERT_ID (of another|after a)|the id of a row is not certain).*";

    /// Errors of MariaDB that the model need not find. The first says nothing about the rows. The
    /// second contradicts MariaDB's manual: a `REPLACE` can fail for an explicit id that follows a
    /// generated one.
    private static final String IGNORED_ERROR =
            "(?is).*Illegal mix of collations.*|failed: -+\\s+replace .*Duplicate entry '\\d+' for key 'PRIMARY'.*";

    @TempDir
    Path folder;

    @Test
    @Tag("extended")
    @Timeout(300)
    void generatedScriptsGiveTheRowsThatMariaDbHas() throws IOException, SQLException {
        compare(0, 60);
    }

    @Test
    @Tag("thorough")
    @Timeout(3_600)
    void manyGeneratedScriptsGiveTheRowsThatMariaDbHas() throws IOException, SQLException {
        compare(60, Integer.getInteger("dumps", 1_500));
    }

    private void compare(int firstSeed, int count) throws IOException, SQLException {
        var missing = DatabaseKind.missing(DatabaseKind.MARIADB);
        assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
        Map<String, Integer> outcomes = new TreeMap<>();
        List<String> differences = new ArrayList<>();
        try (var mariaDb = new MariaDbImport()) {
            for (int seed = firstSeed; seed < firstSeed + count; seed++) {
                byte[] dump = GeneratedDump.of(seed);
                String outcome = outcome(mariaDb, Files.write(folder.resolve("dump.sql"), dump));
                if (outcome.contains("\n")) {
                    differences.add("seed " + seed + ": " + outcome + "\n" + new String(dump, StandardCharsets.UTF_8));
                } else {
                    outcomes.merge(outcome, 1, Integer::sum);
                }
            }
        }
        assertThat(differences).as(outcomes.toString()).isEmpty();
        assertThat(outcomes.get("equal")).as(outcomes.toString()).isGreaterThan(count / 2);
    }

    /// Returns one line for an acceptable outcome, and several for a difference.
    private static String outcome(MariaDbImport mariaDb, Path script) throws IOException, SQLException {
        String error = mariaDb.run(script);
        List<String> rows = new ArrayList<>();
        boolean hasIds = true;
        try {
            for (SqlDatabase database : DumpTables.read(List.of(script), 1 << 20)) {
                List<TableRow> all = database.rows(DumpTables.FILES);
                hasIds &= all.stream().noneMatch(row -> row.value("id") instanceof SqlValue.EstimatedId);
                for (TableRow row : all) {
                    rows.add(String.join(
                            "|",
                            hasIds ? row.text("id") : "",
                            row.text("data_id"),
                            row.text("tenant_id"),
                            row.text("content"),
                            row.text("flag")));
                }
            }
        } catch (IOException e) {
            if (!error.isEmpty()) {
                return "both refuse";
            }
            return String.valueOf(e.getMessage()).matches(ALLOWED_REFUSAL) ? "we refuse" : "only we refuse:\n" + e;
        }
        if (!error.isEmpty()) {
            return error.matches(IGNORED_ERROR) ? "not comparable" : "only MariaDB refuses:\n" + error;
        }
        List<String> expected = mariaDb.rows(
                MariaDbImport.DATABASE + ".config_info",
                List.of(hasIds ? "id" : "''", "data_id", "tenant_id", "content", "flag + 0"));
        return rows.stream().sorted().toList().equals(expected)
                ? "equal"
                : "the rows differ:\nours:    " + shown(rows, expected) + "\nMariaDB: " + shown(expected, rows);
    }

    private static String shown(List<String> rows, List<String> others) {
        return rows.stream()
                .filter(row -> !others.contains(row))
                .toList()
                .toString()
                .replace("\r", "<CR>")
                .replace("\n", "<LF>");
    }
}
