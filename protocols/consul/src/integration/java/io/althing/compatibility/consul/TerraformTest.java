package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.ecwid.consul.v1.ConsulClient;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Terraform keeps its state in Consul's keys, with a lock.
class TerraformTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// `apply` runs until the file `continue` exists.
    private static final String CONFIGURATION = """
            terraform {
              backend "consul" {
                address = "127.0.0.1:%d"
                scheme  = "http"
                path    = "terraform/shop"
              }
            }
            resource "terraform_data" "shop" {
              input = "first"
              provisioner "local-exec" {
                command = "touch started; until [ -e continue ]; do sleep 0.1; done"
              }
            }
            """;

    @TempDir
    Path folder;

    @Test
    void oneRunAtATimeChangesTheState() throws IOException {
        assumeTrue(isInstalled(), "terraform is needed on PATH");
        try (TestCluster cluster = TestCluster.inJvm(1).withProtocols("consul").startAll()) {
            int port = cluster.protocolPort(0, "consul");
            Files.writeString(folder.resolve("main.tf"), CONFIGURATION.formatted(port));
            assertThat(run("init")).contains("Successfully configured the backend");

            RunningProgram apply = terraform("apply", "-auto-approve");
            Polling.await("apply has the lock", LIMIT, () -> Files.exists(folder.resolve("started")));
            assertThat(run("plan", "-lock-timeout=0s")).contains("Error acquiring the state lock");
            Files.createFile(folder.resolve("continue"));
            assertThat(apply.killAfter(LIMIT).exitCode()).as(apply.output()).isZero();

            assertThat(run("plan", "-lock-timeout=0s")).contains("No changes");
            ConsulClient consul = new ConsulClient("127.0.0.1", port);
            assertThat(consul.getKVValue("terraform/shop").getValue().getDecodedValue())
                    .contains("terraform_data");
        }
    }

    private boolean isInstalled() {
        try {
            return terraform("version").killAfter(LIMIT).exitCode() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private String run(String... arguments) throws IOException {
        RunningProgram run = terraform(arguments);
        run.killAfter(LIMIT);
        return run.output();
    }

    private RunningProgram terraform(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(ForeignPrograms.find("terraform").toString()));
        command.addAll(List.of(arguments));
        command.add("-no-color");
        return ChildProgram.of(command)
                .in(folder)
                .environment(Map.of("CHECKPOINT_DISABLE", "1"))
                .start();
    }
}
