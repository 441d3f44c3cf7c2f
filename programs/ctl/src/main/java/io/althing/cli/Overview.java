package io.althing.cli;

import io.althing.cli.command.Subcommand;
import java.util.List;

/// Builds the top-level help text of `ctl`, with one line per command. It does not use picocli for
/// the list, because building and formatting picocli's model of all commands takes longer than
/// starting the JVM.
final class Overview {
    private static final int WIDTH = 80;
    private static final String INDENT = "  ";

    private Overview() {}

    static String of(List<Subcommand> all, String commonOptions) {
        int names = all.stream().mapToInt(each -> each.name().length()).max().orElse(0);
        StringBuilder out = new StringBuilder("""
            Usage: althing ctl COMMAND [OPTIONS]
            Commands for a cluster, its data and its files.

            Commands:
            """);
        for (Subcommand each : all) {
            out.append(INDENT)
                    .append(each.name())
                    .append(" ".repeat(names - each.name().length()));
            wrap(out, INDENT.length() + names, each.description().getFirst());
        }
        out.append("\nCommon options of the commands for a cluster, before or after the command:\n");
        return out.append(commonOptions).append("""

            `althing ctl COMMAND --help` shows the other options of a command, and examples.
            Exit codes: 0 success; 1 not found, refused or failed; 2 wrong usage.
            """).toString();
    }

    /// Appends a word-wrapped text to a line that already has `indent` characters. Continuation
    /// lines are indented by two more columns.
    private static void wrap(StringBuilder out, int indent, String text) {
        int column = indent + 1;
        out.append(' ');
        for (String word : text.split(" ")) {
            if (column + 1 + word.length() > WIDTH) {
                out.append('\n').append(" ".repeat(indent + INDENT.length() + 1));
                column = indent + INDENT.length() + 1;
            }
            out.append(' ').append(word);
            column += 1 + word.length();
        }
        out.append('\n');
    }
}
