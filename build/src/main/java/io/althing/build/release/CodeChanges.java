package io.althing.build.release;

import io.althing.build.release.EvidencePlan.Part;
import java.util.List;
import java.util.Optional;

/// The changes of the released code since a part of the evidence has run, and whether its pass still counts.
record CodeChanges(List<ChangedFile> files) {
    /// The most lines that a small fix adds and removes. All fixes since the run count together, so
    /// that a series of small ones cannot carry a result over a large change.
    static final int SMALL_FIX_LINES_MAX = 100;

    /// The paths of docs, tools, judges and tests. The correction of one judge says nothing about the
    /// results of the others, so these files are no part of the code.
    private static final String NOT_RELEASED_CODE =
            "(.*\\.md|(docs|build|\\.ci|\\.github)/.*|verification/(?!testkit/|embedded/src/).*"
                    + "|.*/src/(test|integration|acceptance|simulation)/.*)";

    record ChangedFile(String path, long lines) {}

    static boolean isReleasedCode(String path) {
        return !path.matches(NOT_RELEASED_CODE);
    }

    /// Reads the output of `git diff --numstat --no-renames`.
    static CodeChanges parse(String numstat) {
        return new CodeChanges(numstat.lines()
                .map(line -> line.split("\t", 3))
                .filter(fields -> isReleasedCode(fields[2]))
                .map(fields -> new ChangedFile(fields[2], lines(fields[0]) + lines(fields[1])))
                .toList());
    }

    /// Git counts no lines in a binary file, so its change is never small.
    private static long lines(String count) {
        return count.equals("-") ? SMALL_FIX_LINES_MAX + 1 : Long.parseLong(count);
    }

    /// Returns why a pass of the part counts for the changed code, or nothing if the part must run again.
    ///
    /// @param haveSlicesPassed whether the short slices of all judges have passed on the changed code
    Optional<String> reasonToCarryOver(Part part, EvidencePlan plan, boolean haveSlicesPassed) {
        List<ChangedFile> relevant = files.stream()
                .filter(file -> part.modules().contains(file.path))
                .toList();
        if (relevant.isEmpty()) {
            return Optional.of("none of its modules has changed");
        }
        long lines = relevant.stream().mapToLong(ChangedFile::lines).sum();
        boolean isSmallSharedFix = lines <= SMALL_FIX_LINES_MAX
                && relevant.stream()
                        .allMatch(file -> plan.shared().contains(file.path)
                                && !plan.critical().contains(file.path));
        return isSmallSharedFix && haveSlicesPassed
                ? Optional.of("only the short slices have run on a fix of " + lines + " lines in shared modules")
                : Optional.empty();
    }
}
