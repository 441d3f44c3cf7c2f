package io.althing.build.release;

import io.althing.build.release.EvidencePlan.Part;
import io.althing.build.release.EvidenceRecord.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// All attempts so far, the oldest first, and what they prove about one state of the code.
record EvidenceResults(List<EvidenceRecord> records) {
    static final String FILE = "verification/evidence/results.txt";
    static final String PAGE = "docs/understand/reliability.md";
    static final String MARKER = "<!-- `./althing evidence` writes the rest of this section. -->\n";

    static EvidenceResults read(Path checkout) throws IOException {
        List<EvidenceRecord> records = new ArrayList<>();
        for (String line : Files.readAllLines(checkout.resolve(FILE))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                records.add(EvidenceRecord.parse(line));
            }
        }
        return new EvidenceResults(records);
    }

    String text() {
        return "# part | began | commit | hash of the code | outcome | seconds | counts | command | note\n"
                + records.stream().map(each -> each.line() + "\n").collect(Collectors.joining());
    }

    /// Returns the last attempt with this code, and with the command that the part has now.
    Optional<EvidenceRecord> current(Part part, String code) {
        return records.reversed().stream()
                .filter(each -> each.isAttemptOf(part))
                .filter(each -> each.code().equals(code))
                .findFirst();
    }

    /// Returns the last attempt that has run the command that the part has now, on any code.
    Optional<EvidenceRecord> lastRun(Part part) {
        return records.reversed().stream()
                .filter(each -> each.isAttemptOf(part))
                .filter(each -> !each.isCarriedOver() && each.outcome() != Outcome.NOT_RUN)
                .findFirst();
    }

    /// Returns the verdict on a part. A later pass may be luck, so a failure counts on all later code
    /// until a person has recorded its cause.
    Outcome outcome(Part part, String code) {
        return outcome(part, current(part, code));
    }

    private Outcome outcome(Part part, Optional<EvidenceRecord> attempt) {
        return records.stream().anyMatch(each -> each.part().equals(part.name()) && each.isUnexplainedFailure())
                ? Outcome.FAILED
                : attempt.map(EvidenceRecord::outcome).orElse(Outcome.NOT_RUN);
    }

    /// Returns the time that the required parts take one after another. A part that shared the machine with
    /// others was slower than it is alone, so the shortest pass of each part counts. A part that has never
    /// passed adds nothing.
    Duration requiredTime(EvidencePlan plan) {
        return Duration.ofSeconds(
                plan.parts(true).stream().mapToLong(this::secondsOfShortestPass).sum());
    }

    private long secondsOfShortestPass(Part part) {
        return records.stream()
                .filter(each -> each.isAttemptOf(part) && each.outcome() == Outcome.PASSED)
                .mapToLong(EvidenceRecord::seconds)
                .min()
                .orElse(0);
    }

    /// Returns the page with the results for the code of the last attempt of a required part. The page
    /// does not depend on the code in the checkout, or else each commit would have to change it.
    String page(Path checkout, EvidencePlan plan) throws IOException {
        String page = Files.readString(checkout.resolve(PAGE));
        if (!page.contains(MARKER)) {
            throw new IOException(PAGE + " lacks this line; restore it: " + MARKER);
        }
        String before = page.substring(0, page.indexOf(MARKER)) + MARKER;
        int nextSection = page.indexOf("\n## ", before.length());
        return before + section(plan) + (nextSection < 0 ? "" : page.substring(nextSection));
    }

    private String section(EvidencePlan plan) {
        List<String> required = plan.parts(true).stream().map(Part::name).toList();
        return records.reversed().stream()
                .filter(each -> required.contains(each.part()))
                .findFirst()
                .map(last -> "\nThe required results are for the code of commit `" + last.commit()
                        + "`. They do not cover later changes of the code.\n\n" + report(plan, last.code()))
                .orElseGet(() -> "\n**None of the required campaigns has run.**\n\n" + report(plan, ""));
    }

    /// Returns a table of the required campaigns, one of the nightly ones, and a list of the attempts
    /// that qualify them. Failures on earlier code are only counted, once their cause is recorded.
    String report(EvidencePlan plan, String code) {
        var text = new StringBuilder();
        text.append(table("required campaign", plan.parts(true), part -> current(part, code)));
        text.append(table("nightly campaign", plan.parts(false), this::lastRun));
        var current = plan.parts(true).stream()
                .flatMap(part -> current(part, code).stream())
                .toList();
        for (EvidenceRecord each : records) {
            // A failure or an interruption on this code stays listed, because a later pass may be luck.
            boolean isGap = each.outcome() == Outcome.UNFINISHED || each.outcome() == Outcome.FAILED
                    ? each.code().equals(code)
                    : !each.note().isEmpty() && !each.isCarriedOver() && current.contains(each);
            if (isGap || each.isUnexplainedFailure()) {
                text.append("- `%s`, %s on `%s`: %s\n"
                        .formatted(each.part(), each.outcome().label(), each.commit(), each.note()));
            }
        }
        current.stream()
                .filter(EvidenceRecord::isCarriedOver)
                .collect(Collectors.groupingBy(
                        EvidenceRecord::note,
                        TreeMap::new,
                        Collectors.mapping(EvidenceRecord::part, Collectors.joining("`, `", "`", "`"))))
                .forEach((note, parts) -> text.append("- %s, %s\n".formatted(parts, note)));
        long failures = records.stream()
                .filter(each -> each.outcome() == Outcome.FAILED)
                .count();
        return text.toString().strip()
                + "\n\nThe shortest recorded passes of all required parts add up to %d minutes."
                        .formatted(Math.ceilDiv(requiredTime(plan).toSeconds(), 60))
                + "\n\nFailed attempts on this and all earlier code: %d of %d.\n".formatted(failures, records.size());
    }

    /// @param attemptOf returns the attempt that counts for a part
    private String table(String title, List<Part> parts, Function<Part, Optional<EvidenceRecord>> attemptOf) {
        if (parts.isEmpty()) {
            return "";
        }
        var text =
                new StringBuilder("| " + title + " | parts | counted | minutes | commits |\n|---|---|---|---:|---|\n");
        parts.stream()
                .collect(Collectors.groupingBy(Part::campaign, LinkedHashMap::new, Collectors.toList()))
                .forEach((campaign, own) -> text.append(row(campaign, own, attemptOf)));
        return text.append('\n').toString();
    }

    private String row(String campaign, List<Part> parts, Function<Part, Optional<EvidenceRecord>> attemptOf) {
        Map<String, Long> outcomes = new TreeMap<>();
        parts.forEach(
                part -> outcomes.merge(outcome(part, attemptOf.apply(part)).label(), 1L, Long::sum));
        var attempts =
                parts.stream().flatMap(part -> attemptOf.apply(part).stream()).toList();
        Map<String, Long> counts = new LinkedHashMap<>();
        attempts.forEach(each -> each.counts().forEach((name, count) -> counts.merge(name, count, Long::sum)));
        long minutes =
                Math.round(attempts.stream().mapToLong(EvidenceRecord::seconds).sum() / 60.0);
        String commits = attempts.stream()
                .map(each -> "`" + each.commit() + "`")
                .distinct()
                .collect(Collectors.joining(", "));
        return "| %s | %s | %s | %s | %s |\n"
                .formatted(campaign, EvidenceRecord.text(outcomes), EvidenceRecord.text(counts), minutes, commits);
    }
}
