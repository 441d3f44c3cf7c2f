package io.althing.compatibility.terraform;

import io.althing.testkit.FreePorts;
import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.LoadBalancer;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class TerraformRestartTest {
    private static final String CONFIGURATION = """
        variable "run" {}
        resource "terraform_data" "job" { input = var.run }
        """;

    /// Each apply locks the state, reads it, writes it and unlocks it.
    @Test
    void noApplyFailsInARollingRestart(@TempDir Path folder) throws Exception {
        var tofu = new TerraformProgram("tofu", folder.resolve("user")).write("main.tf", CONFIGURATION);
        int port = FreePorts.take(1).getFirst();
        var cluster = TestCluster.start(RestartingCluster.MEMBERS, "--protocols=terraform");
        var addresses = cluster.endpoints().stream().map(URI::getAuthority).toList();
        try (var members = new RestartingCluster(cluster);
                var _ = LoadBalancer.start(folder, port, addresses, cluster.endpoints())) {
            tofu.useBackend("http://127.0.0.1:" + port, "network").init();
            new RestartLoad("tofu", number -> tofu.succeed("apply", "-auto-approve", "-no-color", "-var=run=" + number))
                    .successesPerStep(2)
                    .during(members::step)
                    .requireNoFailure();
        }
    }
}
