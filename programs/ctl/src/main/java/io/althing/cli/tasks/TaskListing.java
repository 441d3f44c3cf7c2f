package io.althing.cli.tasks;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Collects rows, and prints them as a table or as JSON or YAML objects.
final class TaskListing {
    /// One row of the table, or one object.
    static final class Line {
        private final List<Object> namesAndValues = new ArrayList<>();
        private final Map<String, String> cells = new LinkedHashMap<>();

        Line cell(String name, Object value) {
            return cell(name, value, text(value));
        }

        /// Adds a column to this row.
        ///
        /// @param text the text that the table shows; structured output has `value` instead
        Line cell(String name, Object value, String text) {
            cells.put(name.toUpperCase(Locale.ROOT).replace('_', ' '), text.isEmpty() ? "-" : EscapedText.cell(text));
            return detail(name, value);
        }

        /// Adds a field that appears only in structured output, not in the table.
        Line detail(String name, Object value) {
            namesAndValues.addAll(List.of(name, value));
            return this;
        }

        private static String text(Object value) {
            return switch (value) {
                case Map<?, ?> map -> text(map.entrySet());
                case Collection<?> all -> all.stream().map(String::valueOf).collect(Collectors.joining(","));
                default -> value.toString();
            };
        }
    }

    private final List<Line> lines = new ArrayList<>();

    Line row() {
        lines.add(new Line());
        return lines.getLast();
    }

    void print(CommonOptions options, String ifEmpty) {
        if (options.isStructured()) {
            lines.forEach(line -> options.print(Json.object(line.namesAndValues.toArray())));
        } else if (lines.isEmpty()) {
            options.printNote(ifEmpty);
        } else {
            try (TextTable table = options.table(lines.getFirst().cells.keySet().toArray(String[]::new))) {
                lines.forEach(line -> table.row(line.cells.values().toArray(String[]::new)));
            }
        }
    }
}
