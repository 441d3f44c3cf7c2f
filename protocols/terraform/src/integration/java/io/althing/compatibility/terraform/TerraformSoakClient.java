package io.althing.compatibility.terraform;

import io.althing.client.Althing;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.nio.file.Path;
import java.time.Duration;

/// Runs `tofu apply` once a minute. Each session has a stack of its own, and deletes it.
public final class TerraformSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"), session.name());
        var tofu = new TerraformProgram("tofu", folder).write("main.tf", """
    variable "run" {}
    resource "terraform_data" "job" { input = var.run }
    """);
        tofu.withVariable("TF_HTTP_USERNAME", SoakSession.USER).withVariable("TF_HTTP_PASSWORD", session.token());
        tofu.useBackend("http://" + session.address("listen-client-urls"), session.name())
                .init();
        session.rounds(
                3,
                Duration.ofMinutes(1),
                name -> tofu.succeed("apply", "-auto-approve", "-no-color", "-var=run=" + name));
        try (Althing althing = session.connect()) {
            althing.stackAdmin().delete(session.name()).await();
        }
        FileTrees.delete(folder);
    }
}
