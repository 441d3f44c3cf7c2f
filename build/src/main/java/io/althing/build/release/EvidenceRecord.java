package io.althing.build.release;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// One attempt to run a part. It is stored as a line with these fields, separated by ` | `.
///
/// @param code a hash of the commit's files without the docs, tools, judges and tests
/// @param note why the part has not run, the cause of its failure, or why its pass was carried over
record EvidenceRecord(
        String part,
        String began,
        String commit,
        String code,
        Outcome outcome,
        long seconds,
        Map<String, Long> counts,
        String command,
        String note) {
    static final String UNEXPLAINED = "not explained";
    private static final String CARRIED_OVER = "carried over from ";

    enum Outcome {
        PASSED,
        FAILED,
        /// Nothing has failed, but some tests, faults or clients were skipped.
        INCOMPLETE,
        /// The part is running, or was interrupted.
        UNFINISHED,
        NOT_RUN;

        /// Judges a command that has ended. Its exit code alone does not prove that it has checked
        /// anything.
        static Outcome of(int exitCode, Map<String, Long> counts) {
            if (exitCode != 0 || counts.containsKey("failed")) {
                return FAILED;
            } else if (counts.keySet().stream().allMatch("skipped"::equals)) {
                return NOT_RUN;
            }
            return counts.containsKey("skipped") ? INCOMPLETE : PASSED;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    static EvidenceRecord parse(String line) throws IOException {
        try {
            String[] fields = line.split(" \\| ?", 9);
            Map<String, Long> counts = new LinkedHashMap<>();
            Pattern.compile("([\\d,]+) ([a-z ]+)")
                    .matcher(fields[6])
                    .results()
                    .forEach(each ->
                            counts.put(each.group(2), Long.valueOf(each.group(1).replace(",", ""))));
            return new EvidenceRecord(
                    fields[0],
                    fields[1],
                    fields[2],
                    fields[3],
                    Outcome.valueOf(fields[4]),
                    Long.parseLong(fields[5]),
                    counts,
                    fields[7],
                    fields[8].strip());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("this record is damaged; correct it, or restore it with git: " + line, e);
        }
    }

    String line() {
        return String.join(" | ", part, began, commit, code, outcome.name(), "" + seconds, text(counts), command, note)
                .strip();
    }

    static String text(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(each -> String.format(Locale.ROOT, "%,d %s", each.getValue(), each.getKey()))
                .collect(Collectors.joining("; "));
    }

    EvidenceRecord ended(Outcome result, long tookSeconds, Map<String, Long> counted, String reason) {
        return new EvidenceRecord(part, began, commit, code, result, tookSeconds, counted, command, reason);
    }

    EvidenceRecord carriedTo(String laterCommit, String laterCode, String reason) {
        String origin = CARRIED_OVER + "`" + commit + "`: " + reason;
        return new EvidenceRecord(part, began, laterCommit, laterCode, outcome, seconds, counts, command, origin);
    }

    /// Returns whether this attempt has run the command that the part has now.
    boolean isAttemptOf(EvidencePlan.Part planned) {
        return part.equals(planned.name()) && command.equals(planned.command());
    }

    /// Returns whether this record repeats the result of an attempt on earlier code.
    boolean isCarriedOver() {
        return note.startsWith(CARRIED_OVER);
    }

    boolean isUnexplainedFailure() {
        return outcome == Outcome.FAILED && (note.isEmpty() || note.equals(UNEXPLAINED));
    }
}
