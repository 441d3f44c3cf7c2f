package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.deployment.Deployment.Output;
import io.althing.server.CtlRunner;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compose reads a file before and after `ctl migrate compose`, and the server reads the command of
/// the new service.
class ConvertedComposeFileTest {
    private static final String ORIGINAL = """
            version: "3.8"
            x-app: &app
              image: shop:${TAG:-1}
              depends_on: [nacos, db]
              networks: {back: , front: {aliases: [www]}}
            services:
              nacos:
                image: nacos/nacos-server:v${NACOS_VERSION}
                hostname: registry
                logging: &logging
                  driver: local
                  options: {max-size: 1m}
                ports:
                  - 8848:8848
                  - ${GRPC_PORT}:9848
                networks:
                  back: {ipv4_address: 10.5.0.2}
              names: {image: rocketmq, command: sh mqnamesrv, ports: ["19876:9876"], profiles: [messages]}
              broker: {image: rocketmq, command: sh mqbroker --enable-proxy, ports: ["8081:8081", "10911:10911"]}
              tc: {image: seata-server, environment: [SEATA_IP=192.168.7.7, SEATA_REGISTRY_TYPE=zk], ports: [8091]}
              zk: {image: confluentinc/cp-zookeeper, environment: {ZOOKEEPER_CLIENT_PORT: 32181}, ports: [32181]}
              consul: {image: hashicorp/consul, ports: ["8500:8500", "53:8600/udp", "8300-8302:8300-8302"]}
              apollo: {image: apollo-quick-start, hostname: apollo.meta, ports: ["8080:8080", "8070:8070"]}
              cache: {image: redis, command: [redis-server, --port, "6380"], ports: ["127.0.0.1:6379:6380"]}
              # The database stays.
              db:
                image: mysql
                logging: *logging
                command:
                  --character-set-server=utf8mb4
                  --lower-case-table-names=1
                environment:
                  EMPTY:
                  OCTAL: 0755
                  FLAG: "yes"
                  PASSWORD: pa$$word#1 # 密码
                  TEXT: |
                    two
                    lines
                healthcheck: {test: [CMD-SHELL, 'test "$$A" = ''b'''], interval: 1s}
                volumes: [./sql:/docker-entrypoint-initdb.d, "data:/var/lib/mysql"]
              shop:
                <<: *app
                links: ["cache:sessions"]
              report:
                extends: shop
                profiles: [tools]
            networks:
              front:
              back:
                ipam: {config: [{subnet: 10.5.0.0/24}]}
            volumes:
              data:
            """;

    @TempDir
    Path folder;

    private Map<String, Map<String, Object>> services(String file) throws IOException {
        ChildProgram compose = ChildProgram.of(
                ForeignPrograms.find("docker-compose").toString(),
                "--file=" + folder.resolve(file),
                "--profile=*",
                "config",
                "--output=" + folder.resolve("rendered"));
        Output.of(compose.withoutEnvironment(name -> !name.equals("HOME"))).ofSuccess();
        return at(
                Deployment.documents(Files.readString(folder.resolve("rendered")))
                        .getFirst(),
                "services");
    }

    /// Seata has no registry here, so the member would refuse `--seata-advertise-address`.
    @Test
    void onTheHostsNetworkTheMemberOpensOnlyTheOldPorts() throws Exception {
        Path original = Files.writeString(folder.resolve("compose.yaml"), """
                services:
                  tc: {image: seata-server, network_mode: host, environment: [SEATA_IP=192.168.7.7]}
                  names: {image: rocketmq, network_mode: host, command: sh mqnamesrv}
                  broker: {image: rocketmq, network_mode: host, command: sh mqbroker --brokerIP1=192.168.7.7}
                """);
        assertThat(CtlRunner.output("migrate", "compose", original.toString())).contains("Wrote ");
        List<String> command = at(services("compose.althing.yaml"), "althing.command");
        assertThat(Deployment.openPorts(ServerConfig.of(command.subList(1, command.size()))))
                .containsExactlyInAnyOrder("8091/tcp", "9876/tcp", "10911/tcp");
    }

    @Test
    void theOtherServicesMeanTheSameAndTheMemberListensOnEachPublishedPort() throws Exception {
        Files.writeString(folder.resolve(".env"), "NACOS_VERSION=2.5.1\nGRPC_PORT=9848\n");
        Files.writeString(folder.resolve("compose.yaml"), ORIGINAL);
        Map<String, Map<String, Object>> before = services("compose.yaml");
        assertThat(CtlRunner.output(
                        "migrate", "compose", folder.resolve("compose.yaml").toString(), "--redis"))
                .contains("Wrote ");
        Map<String, Map<String, Object>> after = services("compose.althing.yaml");

        assertThat(after).containsOnlyKeys("althing", "db", "shop", "report");
        assertThat(Deployment.<String>at(after, "report.depends_on.althing.condition"))
                .isEqualTo("service_healthy");
        for (String name : List.of("db", "shop", "report")) {
            for (Map<String, Object> service : List.of(before.get(name), after.get(name))) {
                service.keySet().removeAll(List.of("depends_on", "links"));
            }
            assertThat(after.get(name)).isEqualTo(before.get(name));
        }
        assertThat(Deployment.<String>at(after, "althing.networks.back.ipv4_address"))
                .isEqualTo("10.5.0.2");

        // The image adds the first flag by a variable.
        List<String> flags = new ArrayList<>(List.of("--listen=0.0.0.0"));
        flags.addAll(at(after, "althing.command"));
        List<String> targets = Deployment.<List<Object>>at(after, "althing.ports").stream()
                .map(port -> at(port, "target") + "/" + at(port, "protocol"))
                .filter(port -> !port.equals("2379/tcp"))
                .toList();
        assertThat(targets).hasSize(12);
        ServerConfig member = ServerConfig.of(flags);
        assertThat(Deployment.openPorts(member)).containsAll(targets);

        var everywhere = new InetSocketAddress(8080);
        assertThat(List.of("apollo.meta", "registry", "10.5.0.2", "attacker.example"))
                .filteredOn(host ->
                        member.browserRules().check("GET", Map.of("Host", host)::get, everywhere, false) != null)
                .containsExactly("attacker.example");
    }
}
