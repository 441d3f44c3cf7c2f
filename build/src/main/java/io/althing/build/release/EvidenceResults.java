package io.althing.build.release;

import io.althing.build.release.EvidencePlan.Part;
import io.althing.build.release.EvidenceRecord.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
                .filter(each ->
                        each.part().equals(part.name()) && each.command().equals(part.command()))
                .filter(each -> each.code().equals(code))
                .findFirst();
    }

    /// Returns the verdict on a part. A later pass may be luck, so a failure counts on all later code
    /// until a person has recorded its cause.
    Outcome outcome(Part part, String code) {
        return records.stream().anyMatch(each -> each.part().equals(part.name()) && each.isUnexplainedFailure())
                ? Outcome.FAILED
                : current(part, code).map(EvidenceRecord::outcome).orElse(Outcome.NOT_RUN);
    }

    /// Returns the page with the results for the code of the last attempt. The page does not depend
    /// on the code in the checkout, or else each commit would have to change it.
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
        if (records.isEmpty()) {
            return "\n**None of these campaigns has run on this code.**\n\n" + report(plan, "");
        }
        EvidenceRecord last = records.getLast();
        return "\nThese results are for the code of commit `" + last.commit()
                + "`. They do not cover later changes of the code.\n\n" + report(plan, last.code());
    }

    /// Returns a table of the campaigns, and a list of the attempts that qualify it. Failures on
    /// earlier code are only counted, once their cause is recorded.
    String report(EvidencePlan plan, String code) {
        var text = new StringBuilder("| campaign | parts | counted | minutes |\n|---|---|---|---:|\n");
        plan.parts().stream()
                .collect(Collectors.groupingBy(Part::campaign, LinkedHashMap::new, Collectors.toList()))
                .forEach((campaign, parts) -> text.append(row(campaign, parts, code)));
        text.append('\n');
        var current = plan.parts().stream()
                .flatMap(part -> current(part, code).stream())
                .toList();
        for (EvidenceRecord each : records) {
            // A failure or an interruption on this code stays listed, because a later pass may be luck.
            boolean isGap = each.outcome() == Outcome.UNFINISHED || each.outcome() == Outcome.FAILED
                    ? each.code().equals(code)
                    : !each.note().isEmpty() && current.contains(each);
            if (isGap || each.isUnexplainedFailure()) {
                text.append("- `%s`, %s on `%s`: %s\n"
                        .formatted(each.part(), each.outcome().label(), each.commit(), each.note()));
            }
        }
        long failures = records.stream()
                .filter(each -> each.outcome() == Outcome.FAILED)
                .count();
        return text.toString().strip()
                + "\n\nFailed attempts on this and all earlier code: %d of %d.\n".formatted(failures, records.size());
    }

    private String row(String campaign, List<Part> parts, String code) {
        Map<String, Long> outcomes = new TreeMap<>();
        parts.forEach(part -> outcomes.merge(outcome(part, code).label(), 1L, Long::sum));
        var attempts =
                parts.stream().flatMap(part -> current(part, code).stream()).toList();
        Map<String, Long> counts = new LinkedHashMap<>();
        attempts.forEach(each -> each.counts().forEach((name, count) -> counts.merge(name, count, Long::sum)));
        long minutes =
                Math.round(attempts.stream().mapToLong(EvidenceRecord::seconds).sum() / 60.0);
        return "| %s | %s | %s | %s |\n"
                .formatted(campaign, EvidenceRecord.text(outcomes), EvidenceRecord.text(counts), minutes);
    }
}
