package io.althing.acceptance.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The table of docs/reference/reachability.md, which says what the matrix must find.
record DocumentedMatrix(List<String> lines) {
    private static final Path PAGE = Path.of("../../docs/reference/reachability.md");
    private static final Pattern CELL = Pattern.compile("(yes|no|no failover)(?: \\((\\d+)\\))?");

    enum Cell {
        WORKS,
        WORKS_WITHOUT_FAILOVER,
        FAILS
    }

    static DocumentedMatrix read() throws IOException {
        return new DocumentedMatrix(Files.readAllLines(PAGE));
    }

    /// Returns what the page says about a client. Fails if the cell is missing, or if it names a
    /// restriction without the number of a reason.
    Cell cell(String client, Way way) {
        int column = row("| client |").indexOf(way.heading);
        assertThat(column).as("the column %s in %s", way.heading, PAGE).isPositive();
        String text = row("| `" + client + "`").get(column);
        Matcher cell = CELL.matcher(text);
        assertThat(cell.matches()).as("%s, %s: %s", client, way.heading, text).isTrue();
        if (cell.group(2) != null || !cell.group(1).equals("yes")) {
            assertThat(lines)
                    .as("the reason for %s, %s", client, way.heading)
                    .anyMatch(line -> line.startsWith(cell.group(2) + ". "));
        }
        return switch (cell.group(1)) {
            case "yes" -> Cell.WORKS;
            case "no" -> Cell.FAILS;
            default -> Cell.WORKS_WITHOUT_FAILOVER;
        };
    }

    private List<String> row(String start) {
        String line = lines.stream()
                .filter(each -> each.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError(PAGE + " has no row that begins with " + start));
        return Stream.of(line.split("\\|", -1)).map(String::strip).toList();
    }
}
