package io.althing.simulation.patch;

import java.util.ArrayList;
import java.util.List;

/// A change of production source code that is compiled in only for simulated runs.
///
/// @param description one line that says what a mutant breaks, what a chance does, or what a mark
///     means
/// @param test the test that detects this mutant; empty if the simulator's scripts and seeds must
///     find it
public record Patch(Kind kind, String name, String description, String test, List<Hunk> hunks) {
    public Patch {
        hunks = List.copyOf(hunks);
    }

    public enum Kind {
        /// A deliberate bug.
        MUTANT,
        /// A rare but legal branch, taken at random.
        CHANCE,
        /// A rare state that is counted.
        MARK
    }

    /// Replaces the lines `old` of a source file with the lines `fresh`. Matching ignores white
    /// space and line breaks, so formatting does not matter.
    ///
    /// If `after` is empty, the old lines must occur exactly once. Otherwise the line `after` must
    /// occur exactly once, and the first match behind it is replaced.
    public record Hunk(String file, String after, List<String> old, List<String> fresh) {
        private record LineRange(int from, int to) {}

        public Hunk {
            old = List.copyOf(old);
            fresh = List.copyOf(fresh);
        }

        /// Returns the source with this change.
        ///
        /// @throws IllegalArgumentException if the lines are missing or occur twice
        String apply(String source) {
            List<String> lines = new ArrayList<>(source.lines().toList());
            int from = after.isEmpty() ? 0 : find(lines, List.of(after), 0, true).to;
            LineRange range = find(lines, old, from, after.isEmpty());
            List<String> place = lines.subList(range.from, range.to);
            place.clear();
            place.addAll(fresh);
            return String.join("\n", lines) + "\n";
        }

        private LineRange find(List<String> lines, List<String> wanted, int from, boolean isUnique) {
            String text = withoutSpaces(String.join("", wanted));
            LineRange found = null;
            for (int i = from; i < lines.size(); i++) {
                int end = endOfMatch(lines, i, text);
                if (end < 0) {
                    continue;
                }
                if (found != null) {
                    throw new IllegalArgumentException(file + " contains these lines twice: " + wanted);
                }
                found = new LineRange(i, end);
                if (!isUnique) {
                    return found;
                }
            }
            if (found == null) {
                throw new IllegalArgumentException(file + " does not contain these lines: " + wanted);
            }
            return found;
        }

        /// Matches `text` against the lines that start at index `from`. Returns the index after the
        /// last matching line, or -1 if they do not match.
        private static int endOfMatch(List<String> lines, int from, String text) {
            int matched = 0;
            for (int i = from; i < lines.size(); i++) {
                String line = withoutSpaces(lines.get(i));
                boolean isBlankStart = i == from && line.isEmpty();
                if (isBlankStart || !text.startsWith(line, matched)) {
                    return -1;
                }
                matched += line.length();
                if (matched == text.length()) {
                    return i + 1;
                }
            }
            return -1;
        }

        private static String withoutSpaces(String text) {
            return text.replaceAll("\\s+", "");
        }
    }
}
