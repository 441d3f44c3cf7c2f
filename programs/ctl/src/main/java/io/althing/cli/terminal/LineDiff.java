package io.althing.cli.terminal;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.althing.client.kv.Bytes;
import java.util.List;
import java.util.Optional;

/// Computes a line-by-line diff of two values, with `-` for removed lines and `+` for added lines.
public final class LineDiff {
    private static final int CONTEXT_LINES = 2;

    /// Larger values are not compared, because the time grows with the number of lines multiplied
    /// by the number of differences.
    private static final int COMPARED_BYTES_MAX = 256 * 1024;

    private LineDiff() {}

    public static List<String> between(Bytes before, Bytes now) {
        Optional<String> old = EscapedText.of(before);
        boolean isText = old.isPresent() && EscapedText.of(now).isPresent();
        if (!isText || Math.max(before.size(), now.size()) > COMPARED_BYTES_MAX) {
            return List.of("    " + EscapedText.cell(now));
        }
        if (before.equals(now)) {
            return List.of(now.isEmpty() ? "    (an empty value)" : "    (the same value)");
        }
        List<String> oldLines = lines(before);
        List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(
                "", "", oldLines, DiffUtils.diff(oldLines, lines(now)), CONTEXT_LINES);
        // Omits the two lines with file names, and the position of the hunk if there is only one.
        boolean isOneHunk = diff.stream().filter(line -> line.startsWith("@@")).count() == 1;
        return diff.stream()
                .skip(2)
                .filter(line -> !isOneHunk || !line.startsWith("@@"))
                .map(line -> "    " + line)
                .toList();
    }

    private static List<String> lines(Bytes value) {
        return value.isEmpty() ? List.of() : List.of(EscapedText.lines(value).split("\n", -1));
    }
}
