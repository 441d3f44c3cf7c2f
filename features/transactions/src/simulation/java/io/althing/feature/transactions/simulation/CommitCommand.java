package io.althing.feature.transactions.simulation;

import io.althing.simulation.command.TracePrinter;
import io.althing.simulation.run.TraceListener;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/// The command line `./althing sim commit [SCENARIO ...]`: shows what happens to a transaction when its
/// coordinator fails.
public final class CommitCommand {
    private static final int MISUSED = 2;

    private final PrintStream out;

    public CommitCommand(PrintStream out) {
        this.out = out;
    }

    private enum Scenario {
        TWO_PHASE_CRASH("two-phase commit: the coordinator crashes after all have voted"),
        THREE_PHASE_CRASH("three-phase commit: the coordinator crashes after all have voted"),
        THREE_PHASE_DELAY("three-phase commit: a message arrives late"),
        REPLICATED_CRASH("two-phase commit with a replicated log: the leader crashes after the decision"),
        REPLICATED_PARTITION("two-phase commit with a replicated log: the leader is cut off after the decision");

        final String title;

        Scenario(String title) {
            this.title = title;
        }

        String argument() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// Runs scenarios, and prints their traces.
    ///
    /// @param arguments the names of the scenarios; empty to run all
    /// @return the exit code: 0, or 2 for wrong arguments
    public int run(List<String> arguments) {
        var all = List.of(Scenario.values());
        var chosen = arguments.isEmpty()
                ? all
                : all.stream()
                        .filter(each -> arguments.contains(each.argument()))
                        .toList();
        if (chosen.size() < arguments.size()) {
            out.println("usage: ./althing sim commit [SCENARIO ...], with these scenarios:");
            all.forEach(each -> out.printf(Locale.ROOT, "  %-21s %s%n", each.argument(), each.title));
            return MISUSED;
        }
        chosen.forEach(this::run);
        return 0;
    }

    private void run(Scenario scenario) {
        out.println(scenario.argument() + ": " + scenario.title);
        out.println(
                switch (scenario) {
                    case TWO_PHASE_CRASH -> lone(false, LoneCoordinator.Fault.CRASH);
                    case THREE_PHASE_CRASH -> lone(true, LoneCoordinator.Fault.CRASH);
                    case THREE_PHASE_DELAY -> lone(true, LoneCoordinator.Fault.DELAY);
                    case REPLICATED_CRASH -> replicated(false);
                    case REPLICATED_PARTITION -> replicated(true);
                });
        out.println();
    }

    private String lone(boolean hasThreePhases, LoneCoordinator.Fault fault) {
        var result = new LoneCoordinator(new TracePrinter(out, false, false), hasThreePhases, fault).run();
        return String.format(
                Locale.ROOT,
                "=> %s. Rows were locked for up to %.1f s.",
                result.isAtomic()
                        ? "Both accounts agree: " + result.first()
                        : "THE ACCOUNTS DISAGREE: " + result.first() + " and " + result.second(),
                result.lockedNanos() / 1e9);
    }

    private String replicated(boolean isCutOff) {
        var printer = new TracePrinter(out, false, false);
        long waitedNanos = new ReplicatedDecision(withoutRequests(printer), isCutOff).run();
        return String.format(
                Locale.ROOT,
                "=> Both accounts agree: COMMITTED. Rows were locked for %.1f s after the decision.",
                waitedNanos / 1e9);
    }

    /// Returns a listener that omits the clients' requests to members, because the other lines of
    /// the trace describe them.
    private static TraceListener withoutRequests(TraceListener traceListener) {
        return (atNanos, traceKind, who, what) -> {
            if (!who.startsWith("client")) {
                traceListener.onEvent(atNanos, traceKind, who, what);
            }
        };
    }
}
