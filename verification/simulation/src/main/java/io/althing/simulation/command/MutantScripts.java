package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.run.SimulationRunner;
import java.util.Map;

/// Generates the scripts that search for a mutant. A seed's own script has the clients of a few
/// random features, which take most of its time and often miss the mutant's feature. So these
/// scripts have the clients of that feature only, or of none for a mutant of the core.
final class MutantScripts {
    /// Matches the conditions that add the clients of a feature.
    private static final String FEATURE_CLIENTS = "(?m)^(\\w+Clients|claimants|kubernetesNodes|taskHosts) \\d+\\n";

    /// The condition that adds the clients of a feature, by the name of the feature's folder.
    private static final Map<String, String> CLIENTS = Map.of(
            "config", "configClients 3",
            "coordination", "claimants 6",
            "kubernetes", "kubernetesNodes 3",
            "messaging", "messagingClients 2",
            "registry", "registryClients 5",
            "transactions", "transactionClients 2",
            "zookeeper", "zooKeeperClients 4");

    private MutantScripts() {}

    static String of(SimulationRunner simulationRunner, Patch mutant, long seed) {
        String script = simulationRunner.script(seed);
        String[] folders = mutant.hunks().getFirst().file().split("/", -1);
        if (!mutant.test().isEmpty()) {
            return script;
        } else if (folders[0].equals("core")) {
            return script.replaceAll(FEATURE_CLIENTS, "").replace("controllers true", "controllers false");
        }
        String clients = CLIENTS.get(folders[1]);
        return clients == null ? script : script.replaceAll(FEATURE_CLIENTS, "") + clients + "\n";
    }
}
