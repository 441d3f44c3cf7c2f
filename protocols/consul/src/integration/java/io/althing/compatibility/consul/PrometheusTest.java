package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.agent.model.NewService;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Prometheus' own code for `consul_sd_configs` finds what to scrape.
class PrometheusTest {
    private static final String MODULE = "github.com/prometheus/prometheus v0.316.0";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(5);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Test
    void targetsFollowTheInstancesOfAService() throws IOException {
        assumeTrue(!GoClientTest.IS_SHORT, "it takes a minute to build: run it with -Dconsul.tests=all");
        String problem = build();
        assumeTrue(problem.isEmpty(), () -> "Go and its module " + MODULE + " are needed: " + problem);
        try (TestCluster cluster = TestCluster.inJvm(1).withProtocols("consul").startAll()) {
            int port = cluster.protocolPort(0, "consul");
            ConsulClient consul = new ConsulClient("127.0.0.1", port);
            register(consul, 9100);
            RunningProgram discovery = ChildProgram.of(
                            List.of(folder.resolve("sd").toString(), "127.0.0.1:" + port, "shop"))
                    .in(folder)
                    .start();
            try {
                await(discovery, "targets: 127.0.0.1:9100\n");
                register(consul, 9101);
                await(discovery, "targets: 127.0.0.1:9100 127.0.0.1:9101\n");
                consul.agentServiceDeregister("shop-9100");
                await(discovery, "targets: 127.0.0.1:9101\n");
            } finally {
                discovery.process().destroyForcibly();
            }
            assertThat(discovery.killAfter(LIMIT).exitCode()).isNotZero();
        }
    }

    /// Returns the error, or an empty text.
    private String build() throws IOException {
        try (InputStream program = Objects.requireNonNull(PrometheusTest.class.getResourceAsStream("consul_sd.go"))) {
            Files.copy(program, folder.resolve("consul_sd.go"));
        }
        Files.writeString(folder.resolve("go.mod"), "module discovery\n\ngo 1.25\n\nrequire " + MODULE + "\n");
        Map<String, String> offline = Map.of("GOFLAGS", "-mod=mod", "GONOSUMDB", "*", "GOPROXY", "off");
        try {
            RunningProgram build = ChildProgram.of(ForeignPrograms.find("go"), "build", "-o", "sd", ".")
                    .in(folder)
                    .environment(offline)
                    .start();
            return build.killAfter(BUILD_LIMIT).exitCode() == 0 ? "" : build.output();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void register(ConsulClient consul, int port) {
        NewService service = new NewService();
        service.setId("shop-" + port);
        service.setName("shop");
        service.setPort(port);
        consul.agentServiceRegister(service);
    }

    private static void await(RunningProgram discovery, String targets) {
        Polling.await(targets.strip(), LIMIT, () -> {
            return discovery.output().contains(targets);
        });
    }
}
