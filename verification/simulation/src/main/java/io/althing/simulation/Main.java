package io.althing.simulation;

import io.althing.feature.transactions.simulation.CommitCommand;
import io.althing.simulation.command.SimulationCommand;
import io.althing.simulation.gossip.GossipCommand;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Entry point of the simulator: see [SimulationCommand], [CommitCommand] and [GossipCommand].
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        // The trace shows what members do; their logs would repeat it.
        Logger.getLogger("").setLevel(Level.OFF);
        List<String> words = List.of(arguments);
        String first = words.isEmpty() ? "" : words.getFirst();
        System.exit(
                switch (first) {
                    case "gossip" -> new GossipCommand(System.out).run(words.subList(1, words.size()));
                    case "commit" -> new CommitCommand(System.out).run(words.subList(1, words.size()));
                    default -> new SimulationCommand(System.out).run(words);
                });
    }
}
