package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Writes the results of a campaign as the last part of `docs/understand/reliability.md`. The seeds
/// and the mutants each take about an hour, so their results can be written separately.
final class ReliabilityReport {
    /// The line at which the generated part of the page begins. The text before it is kept.
    private static final String MARKER = "<!-- `./althing sim --seeds N --mutants --report FILE` writes the rest. -->";

    private static final String MUTANTS_HEADING = "## Deliberate bugs";
    private static final String NOT_FOUND = "**not found**";
    private static final String NOT_RUN = "**not run**";
    private static final String LEFT = "left to a test";

    private final List<String> lines = new ArrayList<>();

    private ReliabilityReport() {}

    /// Returns the page with new results of seeds.
    static String withSeeds(String page, long from, RunStatistics.Totals totals, int repeated) {
        ReliabilityReport report = new ReliabilityReport();
        report.say(MARKER, "");
        report.figures(from, totals, repeated);
        report.faults(totals);
        report.marks(totals);
        return before(before(page, MARKER), MUTANTS_HEADING) + report.text() + mutantsOf(page);
    }

    /// Returns the page with new results of some mutants. The other mutants keep their results.
    static String withMutants(String page, List<MutationAnalysis.MutantResult> mutantResults) {
        Map<String, String> outcomes = new HashMap<>();
        mutantsOf(page)
                .lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> line.split("\\|", -1))
                .forEach(cells -> outcomes.put(cells[1].strip(), cells[cells.length - 2].strip()));
        mutantResults.forEach(each -> outcomes.put(each.mutant().name(), outcome(each)));
        ReliabilityReport report = new ReliabilityReport();
        report.mutants(outcomes);
        return before(page, MUTANTS_HEADING) + report.text();
    }

    private static String before(String page, String line) {
        return page.contains(line) ? page.substring(0, page.indexOf(line)) : page;
    }

    private static String mutantsOf(String page) {
        return page.substring(before(page, MUTANTS_HEADING).length());
    }

    private static String outcome(MutationAnalysis.MutantResult mutantResult) {
        if (mutantResult.failure() != null) {
            return mutantResult.foundBy();
        }
        return mutantResult.isLeftToItsTest() ? LEFT : NOT_FOUND;
    }

    private String text() {
        return String.join("\n", lines) + "\n";
    }

    private void say(String... text) {
        lines.addAll(List.of(text));
    }

    private void figures(long from, RunStatistics.Totals totals, int repeated) {
        say(
                "## The last campaign of the simulator",
                "",
                String.format(
                        Locale.ROOT,
                        "Seeds %d to %d, on Java %s.",
                        from,
                        from + totals.seeds() - 1,
                        Runtime.version().feature()),
                "",
                "| what | count |",
                "|---|---:|");
        row("seeds", totals.seeds());
        row("seeds that failed", totals.failures().size());
        say(String.format(Locale.ROOT, "| simulated hours | %.1f |", totals.simulatedHours()));
        row("events", totals.events());
        row("operations of clients", totals.operations());
        row("responses, events and states checked", totals.checks());
        row("keys whose search for an order of calls was too large", totals.undecided());
        row("seeds run again in a second JVM, with the same trace", repeated);
        row("updates lost by a resource protected by locks without fencing tokens", totals.lostUpdates());
        say("", "A seed fails if a resource that checks fencing tokens loses an update.", "");
    }

    private void row(String what, long count) {
        say("| " + what + " | " + String.format(Locale.ROOT, "%,d", count) + " |");
    }

    private void faults(RunStatistics.Totals totals) {
        say("## Injected faults", "", "| fault | times |", "|---|---:|");
        totals.faults()
                .forEach((name, count) -> row(name.toLowerCase(Locale.ROOT).replace('_', ' '), count));
        say(
                "",
                "Depending on its seed, a run also has these conditions:",
                "",
                "- Messages are delayed, lost, reordered, or repeated seconds later.",
                "- Clocks run up to 10 % fast or slow, and the wall clocks of members are up to an hour apart.",
                "- Disks are slow.",
                "- Journal segments have a few KiB, and the store flushes often, so that snapshots are common.",
                "- The code takes rare but legal branches at random.",
                "");
    }

    private void marks(RunStatistics.Totals totals) {
        List<Patch> marks = PatchFile.of(Patch.Kind.MARK);
        List<Patch> missed = marks.stream()
                .filter(mark -> !totals.marks().containsKey(mark.name()))
                .toList();
        say(
                "## Rare states",
                "",
                (marks.size() - missed.size()) + " of " + marks.size() + " named states were reached.");
        say("");
        missed.forEach(mark -> say("- Not reached: " + mark.name() + " (" + mark.description() + ")"));
        say("");
    }

    private void mutants(Map<String, String> outcomes) {
        List<Patch> mutants = PatchFile.of(Patch.Kind.MUTANT);
        List<String> rows = new ArrayList<>();
        int found = 0;
        for (Patch mutant : mutants) {
            String outcome = outcomes.getOrDefault(mutant.name(), mutant.test().isEmpty() ? NOT_RUN : LEFT);
            if (!outcome.equals(LEFT)) {
                rows.add("| " + mutant.name() + " | " + outcome + " |");
                found += outcome.equals(NOT_FOUND) || outcome.equals(NOT_RUN) ? 0 : 1;
            }
        }
        say(
                MUTANTS_HEADING,
                "",
                "Each bug is compiled into production code by itself. A script that names it runs first, then seeds",
                "from 1 on until one fails: " + found + " of " + rows.size() + " were found. "
                        + (mutants.size() - rows.size()) + " more are left to a test.",
                "The files `mutants.txt` describe each bug.",
                "",
                "| bug | found by |",
                "|---|---|");
        lines.addAll(rows);
    }
}
