package io.althing.bench.system;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ServerCommand;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A build of Althing, which runs as its launcher runs it.
///
/// @param program the folder that contains `althing.jar`
public record AlthingSystem(Path program, List<String> jvmOptions) implements MeasuredSystem {
    @Override
    public String prepare() {
        return "Althing";
    }

    /// Returns whether the build has a current ahead-of-time cache.
    public boolean hasCache() throws IOException {
        return ServerProgram.in(program).javaCommand(List.of()).stream()
                .anyMatch(word -> word.startsWith("-XX:AOTCache="));
    }

    @Override
    public BenchCluster start(Path folder, int members, List<String> protocols) {
        return start(
                folder,
                members,
                protocols,
                member -> ServerProgram.in(program)
                        .asLaunched(jvmOptions)
                        .jvmOptions("-Xlog:gc:file=" + folder.resolve("gc-" + member + ".log") + "::filecount=0"));
    }

    /// Starts members with another command.
    public static BenchCluster start(Path folder, int members, List<String> protocols, ServerCommand command) {
        List<String> withOwnPorts = protocols.stream()
                .filter(name -> !name.equals(BenchCluster.ETCD) && !name.equals(BenchCluster.SDK))
                .toList();
        // A run could use up any quota.
        TestCluster cluster = TestCluster.ofProcesses(folder, members, "--quota-backend-bytes=0")
                .withProtocols(withOwnPorts.toArray(String[]::new))
                .withCommand(command);
        if (protocols.contains("redis")) {
            RestartingCluster.advertise(cluster, "--redis-advertised-addresses", "redis");
        }
        Function<String, List<String>> addresses = protocol -> IntStream.range(0, members)
                .map(i -> withOwnPorts.contains(protocol) ? cluster.protocolPort(i, protocol) : cluster.clientPort(i))
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
        return new BenchCluster(BenchCluster.ALTHING, cluster.startAll(), addresses, null);
    }
}
