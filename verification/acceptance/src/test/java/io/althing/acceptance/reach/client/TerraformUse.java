package io.althing.acceptance.reach.client;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Uses OpenTofu's backend `http`, which accepts one address.
public final class TerraformUse implements ClientUse {
    private boolean isInitialised;

    @Override
    public void run(Target target, String value) throws Exception {
        if (!isInitialised) {
            Files.writeString(target.folder().resolve("main.tf"), """
                terraform {
                  backend "http" {
                    address        = "%1$s"
                    lock_address   = "%1$s"
                    unlock_address = "%1$s"
                  }
                }
                variable "value" {}
                output "value" { value = var.value }
                """.formatted(
                            target.urls(2379, "/althing").getFirst() + "/terraform/state/" + target.name()));
            tofu(target, "init");
            isInitialised = true;
        }
        tofu(target, "apply", "-auto-approve", "-var=value=" + value);
        Target.expect(value, () -> tofu(target, "output", "-raw", "value"));
    }

    private static String tofu(Target target, String... arguments) throws IOException {
        var tofu = ChildProgram.of(ForeignPrograms.find("tofu"), arguments)
                .in(target.folder())
                .separateErrors()
                .withoutEnvironment(name -> name.startsWith("TF_"))
                .environment("HOME", target.folder().toString())
                .environment("TF_CLI_ARGS", "-no-color");
        if (target.authority() instanceof Path authority) {
            tofu.environment("SSL_CERT_FILE", authority.toString());
        }
        return tofu.run().orThrow();
    }
}
