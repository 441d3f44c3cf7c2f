package io.althing.compatibility.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Seata's clients find the members in the registries that the same members serve.
class SeataRegistryTest {
    private static final String ANY = "-listen-urls=tcp://127.0.0.1:0";

    @TempDir
    Path folder;

    /// Nacos' clients compute the port for gRPC from the one for HTTP, and an offset.
    private static Map<String, String> nacosSettings(TestCluster members, int grpcPort, Path folder) {
        return Map.of(
                "nacos.server.grpc.port.offset", Integer.toString(grpcPort - members.protocolPort(0, "nacos")),
                "nacos.logging.default.config.enabled", "false",
                "JM.SNAPSHOT.PATH", folder.toString(),
                "JM.LOG.PATH", folder.toString());
    }

    private static String address(TestCluster members, int member, String protocol) {
        return "127.0.0.1:" + members.protocolPort(member, protocol);
    }

    @Test
    @Tag("thorough")
    void eachRegistryListsTheMembersThatRun() throws Exception {
        int grpcPort = FreePorts.take(1).getFirst();
        var registered =
                List.of("--seata" + ANY, "--seata-registries=nacos,consul,zk,etcd3", "--seata-cluster=althing");
        var first = List.of(
                "--protocols=seata,nacos,consul,zookeeper",
                "--nacos" + ANY,
                "--nacos-grpc-listen-urls=tcp://127.0.0.1:" + grpcPort,
                "--consul" + ANY,
                "--zookeeper" + ANY);
        try (var members = TestCluster.start(
                3,
                i -> Stream.concat(registered.stream(), i == 0 ? first.stream() : Stream.of("--protocols=seata"))
                        .toList())) {
            // The client of Nacos writes there until its threads have ended.
            nacosSettings(members, grpcPort, Path.of("target", "nacos-files")).forEach(System::setProperty);
            List<String> arguments = new ArrayList<>();
            List.of("nacos", "consul", "zookeeper").forEach(protocol -> arguments.add(address(members, 0, protocol)));
            arguments.add(members.endpoint(0).toString());
            IntStream.range(0, 3).forEach(i -> arguments.add(address(members, i, "seata")));
            SeataClient.run(RegistryProgram.class, List.of(), arguments, () -> members.stop(2));
        }
    }

    @Test
    void anOldClientFindsAMemberInAnyNamespaceOfNacosWithoutASetting() throws Exception {
        int grpcPort = FreePorts.take(1).getFirst();
        String grpc = "--nacos-grpc-listen-urls=tcp://127.0.0.1:" + grpcPort;
        try (var members = TestCluster.start(1, "--protocols=seata,nacos", "--seata" + ANY, "--nacos" + ANY, grpc)) {
            Map<String, String> settings = new TreeMap<>(nacosSettings(members, grpcPort, folder));
            settings.putAll(Map.of(
                    "registry.type", "nacos",
                    "registry.nacos.serverAddr", address(members, 0, "nacos"),
                    "registry.nacos.namespace", "production",
                    "registry.nacos.group", "SEATA_GROUP"));
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            settings.forEach((name, value) -> command.add("-D" + name + "=" + value));
            command.add("--add-opens=java.base/java.lang=ALL-UNNAMED");
            command.addAll(List.of("-cp", oldClassPath(), OldClientProgram.class.getName()));
            assertThat(ChildProgram.of(command)
                            .shortLived()
                            .start()
                            .killAfter(Duration.ofMinutes(3))
                            .output())
                    .contains("outcome: Committed");
        }
    }

    private static String oldClassPath() {
        Stream<String> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.matches(".*/(seata-(all|core|common|serializer)|nacos-api)-[^/]*"));
        return Stream.concat(Stream.of("target/seata-1/*", "target/nacos-client/*"), others)
                .collect(Collectors.joining(File.pathSeparator));
    }
}
