package io.althing.simulation.gossip;

import io.althing.gossip.GossipOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// The command line `./althing sim gossip [AGENTS ...]`: measures joins, failures, load and false
/// positives of simulated agents, and prints them beside the formulas of SWIM and memberlist.
public record GossipCommand(PrintStream out) {
    private static final int MISUSED = 2;
    private static final double SECOND = 1e9;
    private static final List<Integer> SIZES = List.of(100, 1_000, 10_000);
    private static final int ACCURACY_AGENTS = 128;
    private static final long ACCURACY_SECONDS = 300;

    /// The options of plain SWIM, with the improvements of Lifeguard turned off.
    private static final GossipOptions SWIM = withLifeguard(1, 1);

    private static GossipOptions withLifeguard(int localHealthMax, int suspicionMaxMultiplier) {
        GossipOptions lan = GossipOptions.LAN;
        return new GossipOptions(
                lan.probeIntervalNanos(),
                lan.probeTimeoutNanos(),
                lan.indirectProbes(),
                lan.suspicionMultiplier(),
                suspicionMaxMultiplier,
                lan.gossipIntervalNanos(),
                lan.gossipFanout(),
                lan.retransmitMultiplier(),
                lan.exchangeIntervalNanos(),
                localHealthMax,
                lan.failedContactNanos(),
                lan.forgetNanos(),
                lan.packetBytesMax());
    }

    /// Runs the measurements and prints their results.
    ///
    /// @param arguments the numbers of agents to simulate; 100, 1,000 and 10,000 if the list is
    ///     empty
    /// @return 0, or 2 if the arguments are wrong
    public int run(List<String> arguments) {
        List<Integer> sizes;
        try {
            sizes = arguments.isEmpty()
                    ? SIZES
                    : arguments.stream().map(Integer::valueOf).toList();
        } catch (NumberFormatException e) {
            out.println("usage: ./althing sim gossip [AGENTS ...]");
            return MISUSED;
        }
        out.println("Times in seconds; packets and bytes for each agent and second.");
        sizes.forEach(this::speed);
        out.printf(
                Locale.ROOT,
                "%nHealthy ones of %d agents taken for failed in %d s (recorded in the registry)%n",
                ACCURACY_AGENTS,
                ACCURACY_SECONDS);
        for (double loss : new double[] {0.1, 0.2, 0.3}) {
            accuracy(String.format(Locale.ROOT, "%.0f %% loss", 100 * loss), GossipConditions.loss(loss));
        }
        for (int slow : new int[] {1, 8, 32}) {
            GossipConditions conditions =
                    new GossipConditions(0, slow, TimeUnit.SECONDS.toNanos(16), TimeUnit.MILLISECONDS.toNanos(1));
            accuracy(slow + " slow agents", conditions);
        }
        return 0;
    }

    private void speed(int agents) {
        GossipOptions options = GossipOptions.LAN;
        SimulatedAgents simulated = new SimulatedAgents(agents, options, GossipConditions.GOOD, agents);
        GossipMeasurements measured = simulated.measurements();
        long idle = TimeUnit.SECONDS.toNanos(20);
        simulated.run(idle);
        double agentSeconds = agents * (idle / SECOND);
        out.printf(
                Locale.ROOT,
                "%n%,d agents%n  idle         %.2f packets, %.0f bytes; exchanges of tables %.0f bytes%n",
                agents,
                measured.packets() / agentSeconds,
                measured.packetBytes() / agentSeconds,
                measured.exchangeBytes() / agentSeconds);
        long joinNanos = simulated.nowNanos();
        simulated.join();
        simulated.run(TimeUnit.SECONDS.toNanos(10));
        // Skip the first events, in which the new agent itself learns of all other agents.
        List<Long> joined =
                measured.joinedNanos().stream().sorted().skip(agents).toList();
        out.printf(
                Locale.ROOT,
                "  join         known to half %.2f, to all %.2f (formula %.2f)%n",
                (joined.get(joined.size() / 2) - joinNanos) / SECOND,
                (joined.getLast() - joinNanos) / SECOND,
                disseminationSeconds(agents, options));
        long stopNanos = simulated.nowNanos();
        simulated.stop(agents / 2);
        simulated.run(TimeUnit.SECONDS.toNanos(60));
        List<Long> failed = measured.failedNanos();
        out.printf(
                Locale.ROOT,
                "  failure      suspected %.2f, failed %.2f, known to all %.2f (%d of %d), recorded %.2f (%d time)%n",
                (measured.firstSuspectedNanos() - stopNanos) / SECOND,
                (failed.getFirst() - stopNanos) / SECOND,
                (failed.getLast() - stopNanos) / SECOND,
                failed.size(),
                agents,
                (measured.recordedNanos().getFirst() - stopNanos) / SECOND,
                measured.recordedNanos().size());
    }

    /// Returns the expected time until an update has reached all but one of the agents (Bailey's
    /// formula for epidemics, SWIM §4.1). In each interval, every agent that has the update sends
    /// it to `fanout` others.
    private static double disseminationSeconds(int agents, GossipOptions options) {
        double intervals = 2 * Math.log(agents) / options.gossipFanout();
        return intervals * options.gossipIntervalNanos() / SECOND;
    }

    private void accuracy(String name, GossipConditions conditions) {
        out.printf(
                Locale.ROOT,
                "  %-16s SWIM %s   with Lifeguard %s%n",
                name,
                falsePositives(SWIM, conditions),
                falsePositives(GossipOptions.LAN, conditions));
    }

    private static String falsePositives(GossipOptions options, GossipConditions conditions) {
        SimulatedAgents simulated = new SimulatedAgents(ACCURACY_AGENTS, options, conditions, 1);
        simulated.run(TimeUnit.SECONDS.toNanos(ACCURACY_SECONDS));
        GossipMeasurements measured = simulated.measurements();
        return String.format(Locale.ROOT, "%4d (%d)", measured.falselyFailed(), measured.falseRecords());
    }
}
