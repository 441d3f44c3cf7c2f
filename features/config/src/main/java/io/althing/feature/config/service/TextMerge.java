package io.althing.feature.config.service;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a three-way merge, line by line, of two changes of the same text.
///
/// @param text the text with both changes. Where both changed the same lines differently, it has
///     both versions between conflict markers
/// @param conflicts the number of such conflicts
public record TextMerge(String text, int conflicts) {
    private static final String CURRENT = "<<<<<<< current\n";
    private static final String SEPARATOR = "=======\n";
    private static final String OWN = ">>>>>>> yours\n";

    /// The maximum number of lines that are compared one by one, because the time grows
    /// quadratically. A larger changed region is treated as a single change.
    @Limit(
            of = "changed lines of drafts that are merged",
            per = Limit.Per.REQUEST,
            beyond = "the drafts are in conflict")
    private static final int LINES_MAX = 8_000;

    /// A change that replaces the original lines from `from` up to, but not including, `to` by
    /// `lines`. If `from` equals `to`, it inserts the lines before that line.
    private record Hunk(int from, int to, List<String> lines) {
        /// Joins this hunk with `next`, which must begin where this one ends.
        Hunk and(Hunk next) {
            var both = new ArrayList<>(lines);
            both.addAll(next.lines);
            return new Hunk(from, next.to, both);
        }
    }

    /// Merges two changes of the same text.
    ///
    /// @param original the text from which both changes started
    /// @param current the text with the change that was saved first
    /// @param own the text with the change that is merged into `current`
    public static TextMerge merge(FileFormat format, String original, String current, String own) {
        var lines = lines(original);
        var result = new Merger(format, lines, hunks(lines, lines(current)), hunks(lines, lines(own)));
        return result.merge();
    }

    /// Returns whether a text still contains the conflict markers of a merge.
    public static boolean hasConflicts(String text) {
        return ("\n" + text).contains("\n" + CURRENT) && text.contains("\n" + OWN.strip());
    }

    /// Splits a text into lines without their line breaks. If the text ends with a line break, the
    /// last line is empty.
    private static List<String> lines(String text) {
        return List.of(text.split("\n", -1));
    }

    private static List<Hunk> hunks(List<String> original, List<String> changed) {
        int start = 0;
        while (start < Math.min(original.size(), changed.size())
                && original.get(start).equals(changed.get(start))) {
            start++;
        }
        int end = 0;
        while (end < Math.min(original.size(), changed.size()) - start
                && original.get(original.size() - 1 - end).equals(changed.get(changed.size() - 1 - end))) {
            end++;
        }
        var before = original.subList(start, original.size() - end);
        var after = changed.subList(start, changed.size() - end);
        var hunks = new ArrayList<Hunk>();
        if (before.size() + after.size() > LINES_MAX) {
            hunks.add(new Hunk(start, start + before.size(), after));
            return hunks;
        }
        var deltas = new ArrayList<>(
                DiffUtils.diff(before, after, new MyersDiffWithLinearSpace<String>(TextMerge::isSameLine))
                        .getDeltas());
        deltas.sort(Comparator.comparingInt(
                        (AbstractDelta<String> delta) -> delta.getSource().getPosition())
                .thenComparingInt(delta -> delta.getSource().size()));
        Hunk open = null;
        for (AbstractDelta<String> delta : deltas) {
            int from = start + delta.getSource().getPosition();
            var next = new Hunk(
                    from, from + delta.getSource().size(), delta.getTarget().getLines());
            if (open != null && open.to == next.from) {
                open = open.and(next);
                continue;
            }
            add(hunks, open);
            open = next;
        }
        add(hunks, open);
        return hunks;
    }

    /// Adds a hunk to the list. A hunk that keeps the number of lines is split into one hunk per
    /// line, so that two editors can change neighbouring lines without a conflict.
    private static boolean isSameLine(String one, String other) {
        WorkScope.step();
        return one.equals(other);
    }

    private static void add(List<Hunk> hunks, @Nullable Hunk hunk) {
        if (hunk == null) {
            return;
        }
        if (hunk.lines.size() != hunk.to - hunk.from) {
            hunks.add(hunk);
            return;
        }
        for (int i = 0; i < hunk.lines.size(); i++) {
            hunks.add(new Hunk(hunk.from + i, hunk.from + i + 1, List.of(hunk.lines.get(i))));
        }
    }

    private static final class Merger {
        private final FileFormat format;
        private final List<String> original;
        private final List<Hunk> current;
        private final List<Hunk> own;
        private final List<String> merged = new ArrayList<>();
        private int conflicts;

        Merger(FileFormat format, List<String> original, List<Hunk> current, List<Hunk> own) {
            this.format = format;
            this.original = original;
            this.current = new ArrayList<>(current);
            this.own = new ArrayList<>(own);
        }

        TextMerge merge() {
            int at = 0;
            while (!current.isEmpty() || !own.isEmpty()) {
                var first = first();
                int from = first.from;
                int to = first.to;
                var ofCurrent = new ArrayList<Hunk>();
                var ofOwn = new ArrayList<Hunk>();
                // Hunks that overlap are merged together.
                while (take(current, ofCurrent, from, to) || take(own, ofOwn, from, to)) {
                    to = Math.max(to, Math.max(end(ofCurrent), end(ofOwn)));
                }
                merged.addAll(original.subList(at, from));
                resolve(ofCurrent, ofOwn, from, to);
                at = to;
            }
            merged.addAll(original.subList(at, original.size()));
            return new TextMerge(String.join("\n", merged), conflicts);
        }

        private Hunk first() {
            if (current.isEmpty() || own.isEmpty()) {
                return current.isEmpty() ? own.getFirst() : current.getFirst();
            }
            return Collections.min(
                    List.of(current.getFirst(), own.getFirst()),
                    Comparator.comparingInt(Hunk::from).thenComparingInt(Hunk::to));
        }

        private static int end(List<Hunk> hunks) {
            return hunks.isEmpty() ? 0 : hunks.getLast().to;
        }

        private static boolean take(List<Hunk> hunks, List<Hunk> taken, int from, int to) {
            if (hunks.isEmpty()) {
                return false;
            }
            var next = hunks.getFirst();
            boolean isSamePlace = next.from == from && next.to == to;
            if (!isSamePlace && (next.from >= to || next.to <= from)) {
                return false;
            }
            taken.add(hunks.removeFirst());
            return true;
        }

        private void resolve(List<Hunk> ofCurrent, List<Hunk> ofOwn, int from, int to) {
            var currentLines = apply(ofCurrent, from, to);
            var ownLines = apply(ofOwn, from, to);
            if (ofOwn.isEmpty() || currentLines.equals(ownLines)) {
                merged.addAll(currentLines);
            } else if (ofCurrent.isEmpty()) {
                merged.addAll(ownLines);
            } else if (from == to && isIndependent(currentLines, ownLines)) {
                merged.addAll(currentLines);
                merged.addAll(ownLines);
            } else {
                conflicts++;
                merged.add(CURRENT + text(currentLines) + SEPARATOR + text(ownLines) + OWN.strip());
            }
        }

        /// Returns whether two insertions at the same place can both be kept. That is so in a
        /// properties file if they have different keys, because the order of items does not matter.
        private boolean isIndependent(List<String> currentLines, List<String> ownLines) {
            if (format != FileFormat.PROPERTIES) {
                return false;
            }
            try {
                var currentItems = PropertiesText.parse(text(currentLines));
                var ownItems = PropertiesText.parse(text(ownLines));
                return Collections.disjoint(currentItems.keySet(), ownItems.keySet());
            } catch (IllegalArgumentException _) {
                return false;
            }
        }

        private static String text(List<String> lines) {
            return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
        }

        private List<String> apply(List<Hunk> hunks, int from, int to) {
            var lines = new ArrayList<String>();
            int at = from;
            for (Hunk hunk : hunks) {
                lines.addAll(original.subList(at, hunk.from));
                lines.addAll(hunk.lines);
                at = hunk.to;
            }
            lines.addAll(original.subList(at, to));
            return lines;
        }
    }
}
