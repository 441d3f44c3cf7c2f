package io.althing.bench.kubernetes;

import io.althing.bench.client.NamedFlags;
import io.althing.bench.system.ApiServerProcesses;
import io.althing.bench.system.EtcdSystem;
import io.althing.bench.trial.Measurement;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/// Implements `./althing bench kubernetes`. It measures Althing and then kube-apiserver, each with
/// a new data folder.
public final class ApiComparison {
    private static final Map<String, String> DEFAULTS = Map.of(
            "--objects",
            "10000",
            "--watches",
            "500",
            "--writers",
            "32",
            "--seconds",
            "20",
            "--rate",
            "200",
            "--peers",
            "etcd");

    private interface Starter {
        ApiServerProcesses start(Path folder) throws IOException;
    }

    private ApiComparison() {}

    /// Runs the comparison, and prints a table.
    ///
    /// @param arguments the arguments after the word `kubernetes`
    /// @param peers the folder with the sources of other systems
    /// @throws IllegalArgumentException if an argument is wrong
    public static void run(
            List<String> arguments, Path program, List<String> jvmOptions, Path peers, Consumer<String> out)
            throws IOException {
        var flags = new NamedFlags(arguments, DEFAULTS);
        int objects = flags.number("--objects");
        var size = new ApiLoad.Size(
                objects,
                flags.number("--watches"),
                Math.min(objects, flags.number("--writers")),
                flags.number("--seconds"),
                flags.number("--rate"));
        var servers = new LinkedHashMap<String, Starter>();
        servers.put("Althing", folder -> ApiServerProcesses.althing(program, jvmOptions, folder));
        String peer = flags.text("--peers");
        if (!peer.equals("none")) {
            EtcdSystem etcd = switch (peer) {
                case "etcd" -> EtcdSystem.installed();
                case "etcd36", "etcd37" -> EtcdSystem.current(peers.resolve(peer));
                default ->
                    throw new IllegalArgumentException("--peers must be etcd, etcd36, etcd37 or none, not " + peer);
            };
            if (etcd.unavailableReason().orElse(null) instanceof String lack) {
                throw new IOException(peer + " cannot run: " + lack);
            }
            servers.put("kube-apiserver on " + etcd.version(), folder -> ApiServerProcesses.kubernetes(etcd, folder));
        }
        var columns = new ArrayList<List<Measurement>>();
        for (Starter each : servers.values()) {
            columns.add(measure(each, size));
        }
        out.accept("| " + size.objects() + " objects, " + size.watches() + " watches, " + size.writers() + " writers | "
                + String.join(" | ", servers.keySet()) + " |");
        out.accept("|---|" + "---:|".repeat(columns.size()));
        for (int row = 0; row < columns.getFirst().size(); row++) {
            var line = new StringBuilder("| " + columns.getFirst().get(row).name() + " |");
            for (List<Measurement> column : columns) {
                double value = column.get(row).value();
                line.append(String.format(Locale.ROOT, value < 100 ? " %.2f |" : " %,.0f |", value));
            }
            out.accept(line.toString());
        }
    }

    private static List<Measurement> measure(Starter starter, ApiLoad.Size size) throws IOException {
        Path folder = Files.createTempDirectory("althing-bench");
        try {
            ApiServerProcesses server = starter.start(folder);
            try (var _ = server.processes();
                    var load = new ApiLoad(server, size)) {
                return load.run();
            }
        } finally {
            FileTrees.delete(folder);
        }
    }
}
