package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Writes `docs/understand/reliability.md` from the results of runs.
final class ReliabilityReport {
    private final List<String> lines = new ArrayList<>();

    private ReliabilityReport() {}

    static String of(
            long from,
            RunStatistics.Totals totals,
            double seconds,
            int threads,
            int repeated,
            List<MutationAnalysis.MutantResult> mutantResults) {
        ReliabilityReport page = new ReliabilityReport();
        page.introduction();
        page.figures(from, totals, seconds, threads, repeated);
        page.faults(totals);
        page.marks(totals);
        page.mutants(mutantResults);
        return String.join("\n", page.lines) + "\n";
    }

    private void say(String... text) {
        lines.addAll(List.of(text));
    }

    private void introduction() {
        say(
                "# Reliability",
                "",
                "<!-- Written by `./althing sim --seeds N --mutants --report docs/understand/reliability.md`. -->",
                "",
                "Each run simulates a whole cluster: the production code of consensus, journal, store, leases and",
                "members runs on one thread in virtual time. Disks and network have faults while clients write, read,",
                "watch and hold locks. A seed gives the same run on every machine. After every event the members are",
                "compared with each other. At the end every response, event and lease is checked against one history",
                "of revisions, and once more without revisions: by a search for an order of calls that explains the",
                "values, and by a graph of dependencies between calls. How it works: [simulation.md](simulation.md).",
                "");
    }

    private void figures(long from, RunStatistics.Totals totals, double seconds, int threads, int repeated) {
        say(
                "## The last campaign",
                "",
                String.format(
                        Locale.ROOT,
                        "Seeds %d to %d on %d threads, Java %s, %d cores.",
                        from,
                        from + totals.seeds() - 1,
                        threads,
                        Runtime.version().feature(),
                        Runtime.getRuntime().availableProcessors()),
                "",
                "| what | count |",
                "|---|---:|");
        row("seeds", totals.seeds());
        row("seeds that failed", totals.failures().size());
        say(String.format(Locale.ROOT, "| seeds per second and thread | %.1f |", totals.seeds() / seconds / threads));
        say(String.format(Locale.ROOT, "| simulated hours | %.1f |", totals.simulatedHours()));
        row("events", totals.events());
        row("operations of clients", totals.operations());
        row("responses, events and states checked", totals.checks());
        row("keys whose search for an order of calls was too large", totals.undecided());
        row("seeds run again in a second JVM, with the same trace", repeated);
        row("updates lost by a resource protected by locks without fencing tokens", totals.lostUpdates());
        row("updates lost protected by fencing tokens", 0);
        say("");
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
                "In addition, depending on the run: messages late, lost, repeated up to seconds later, out of order,",
                "and lost with their connection; clocks up to 10 % fast or slow; slow disks; segments of some KiB",
                "and flushes every few entries, so that snapshots are common; rare but legal branches of the code,",
                "taken at random. Wall clocks of members are up to an hour apart.",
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

    private void mutants(List<MutationAnalysis.MutantResult> mutantResults) {
        long killed = mutantResults.stream()
                .filter(mutantResult -> mutantResult.failure() != null)
                .count();
        long left = mutantResults.stream()
                .filter(MutationAnalysis.MutantResult::isLeftToItsTest)
                .count();
        say(
                "## Deliberate bugs",
                "",
                "Each bug is compiled into production code by itself. A script that names it runs first, then seeds",
                "from 1 on until one fails: " + killed + " of " + (mutantResults.size() - left) + " were found. " + left
                        + " more were not run, because a test covers them.",
                "Letters and numbers are those of [invariants.md](invariants.md).",
                "",
                "| bug | what it breaks | found by |",
                "|---|---|---|");
        for (MutationAnalysis.MutantResult mutantResult : mutantResults) {
            String without = mutantResult.isLeftToItsTest()
                    ? "left to " + mutantResult.mutant().test()
                    : "**not found**";
            say("| " + mutantResult.mutant().name() + " | "
                    + mutantResult.mutant().description() + " | "
                    + (mutantResult.failure() == null ? without : mutantResult.foundBy()) + " |");
        }
    }
}
