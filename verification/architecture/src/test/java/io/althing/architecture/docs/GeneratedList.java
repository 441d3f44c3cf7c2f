package io.althing.architecture.docs;

import java.util.Arrays;
import java.util.List;

/// A table that is read from the program.
///
/// @param head the first two lines of the table in Markdown
/// @param notesTitle of one more column, which authors write into the page; empty for none
record GeneratedList(String head, List<Row> rows, String notesTitle) {
    /// @param name by which a page selects the row
    record Row(String name, List<String> cells) {
        static Row of(String name, String... cells) {
            return new Row(name, Arrays.stream(cells).map(Row::escaped).toList());
        }

        /// Keeps a text from ending its cell, and from being read as HTML.
        private static String escaped(String cell) {
            String[] parts = cell.split("`", -1);
            for (int i = 0; i < parts.length; i += 2) {
                parts[i] = parts[i].replace("<", "&lt;");
            }
            return String.join("`", parts).replace("|", "\\|");
        }
    }

    /// @param before the table that the page has now
    String markdown(List<Row> selected, String before) {
        boolean hasNotes = !notesTitle.isEmpty()
                && selected.stream().anyMatch(row -> !note(row, before).isEmpty());
        StringBuilder table =
                new StringBuilder(hasNotes ? head.replace("\n", " " + notesTitle + " |\n") + "---|" : head);
        for (Row row : selected) {
            table.append("\n| ").append(String.join(" | ", row.cells())).append(" |");
            table.append(hasNotes ? " " + note(row, before) + " |" : "");
        }
        return table.append('\n').toString().replace("|  |", "| |");
    }

    private static String note(Row row, String before) {
        return before.lines()
                .filter(line -> line.startsWith("| " + row.cells().getFirst() + " |"))
                .map(line -> line.split("(?<!\\\\)\\|", -1))
                .filter(cells -> cells.length == row.cells().size() + 3)
                .map(cells -> cells[cells.length - 2].strip())
                .findFirst()
                .orElse("");
    }
}
