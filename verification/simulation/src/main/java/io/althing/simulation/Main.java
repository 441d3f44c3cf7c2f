package io.althing.simulation;

import io.althing.simulation.command.SimulationCommand;
import io.althing.simulation.gossip.GossipCommand;
import io.althing.simulation.patch.PatchCompiler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Entry point of the simulator: see [SimulationCommand], [GossipCommand], [MonthCommand] and
/// [FeatureSimulation#commands].
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        // The trace shows what members do; their logs would repeat it.
        Logger.getLogger("").setLevel(Level.OFF);
        List<String> words = List.of(arguments);
        Map<String, ToIntFunction<List<String>>> commands = new HashMap<>();
        commands.put("gossip", new GossipCommand(System.out)::run);
        commands.put("month", new MonthCommand(System.out)::run);
        FeatureSimulation.installed().forEach(feature -> commands.putAll(feature.commands(System.out)));
        var command = words.isEmpty() ? null : commands.get(words.getFirst());
        System.exit(
                command == null
                        ? new SimulationCommand(System.out, PatchCompiler::new).run(words)
                        : command.applyAsInt(words.subList(1, words.size())));
    }
}
