package io.althing.acceptance.usage.client;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Uses OpenTofu's backend `http`.
public final class TerraformActivity implements KnownActivity {
    /// Holds the lock while it waits for an approval. The reference keeps its input open.
    private final List<Process> waiting = new ArrayList<>();

    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        Files.writeString(player.folder().resolve("main.tf"), """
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
                        "http://" + player.address("client") + "/terraform/state/shop/data"));
        tofu(player, "init").run().orThrow();
        tofu(player, "apply", "-auto-approve", "-var=value=first").run().orThrow();
        useAgain = () -> tofu(player, "output").run().orThrow();
        String foreign = "http://" + player.address("client") + "/terraform/state/bank/secret";
        Player.expectRefusal(() -> tofu(player, "init", "-reconfigure", "-backend-config=address=" + foreign)
                .environment("TF_DATA_DIR", player.folder().resolve("foreign").toString())
                .run()
                .orThrow());
        waiting.add(tofu(player, "apply", "-var=value=second")
                .errorsTo(player.folder().resolve("errors"))
                .startPiped());
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static ChildProgram tofu(Player player, String... arguments) {
        return ChildProgram.of(ForeignPrograms.find("tofu"), arguments)
                .in(player.folder())
                .withoutEnvironment(name -> name.startsWith("TF_"))
                .environment("HOME", player.folder().toString())
                .environment("TF_HTTP_USERNAME", player.user())
                .environment("TF_HTTP_PASSWORD", Player.PASSWORD)
                .environment("TF_CLI_ARGS", "-no-color");
    }
}
