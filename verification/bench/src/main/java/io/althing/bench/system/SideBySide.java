package io.althing.bench.system;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.testkit.process.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Several systems that run at the same time, and together do the work of one cluster of Althing.
/// They then compete for the same cores and the same disk, as the features of Althing do.
record SideBySide(List<Part> parts) implements MeasuredSystem {
    /// The system that serves one load.
    ///
    /// @param isReplicated false if the system runs as one server, whatever `--members` says
    record Part(String load, MeasuredSystem system, boolean isReplicated) {}

    @Override
    public String prepare() throws IOException {
        List<String> versions = new ArrayList<>();
        for (Part part : parts) {
            versions.add(part.system.prepare());
        }
        return String.join(", ", versions);
    }

    @Override
    public BenchCluster start(Path folder, int members, List<String> protocols) throws IOException {
        var servers = new AllServers(new ArrayList<>());
        Map<String, BenchCluster> clusters = new HashMap<>();
        try {
            for (Part part : parts) {
                Path own = Files.createDirectory(folder.resolve(part.load));
                BenchCluster cluster = part.system.start(own, part.isReplicated ? members : 1, protocols);
                servers.systems.add(cluster.processes());
                clusters.put(part.load, cluster);
            }
        } catch (IOException | RuntimeException e) {
            servers.close();
            throw e;
        }
        return new BenchCluster("several systems", servers, _ -> List.of(), null, Map.copyOf(clusters));
    }

    /// Numbers the servers of all systems consecutively.
    private record AllServers(List<ServerProcesses> systems) implements ServerProcesses {
        private record Server(ServerProcesses system, int number) {}

        private List<Server> all() {
            return systems.stream()
                    .flatMap(system -> IntStream.range(0, system.size()).mapToObj(i -> new Server(system, i)))
                    .toList();
        }

        @Override
        public int size() {
            return all().size();
        }

        @Override
        public Process process(int server) {
            Server found = all().get(server);
            return found.system.process(found.number);
        }

        @Override
        public void kill(int server) {
            Server found = all().get(server);
            found.system.kill(found.number);
        }

        @Override
        public int stop(int server) {
            Server found = all().get(server);
            return found.system.stop(found.number);
        }

        @Override
        public void restart(int server) {
            Server found = all().get(server);
            found.system.restart(found.number);
        }

        @Override
        public void awaitServing(int server) {
            Server found = all().get(server);
            found.system.awaitServing(found.number);
        }

        @Override
        public void close() {
            systems.forEach(ServerProcesses::close);
        }
    }
}
