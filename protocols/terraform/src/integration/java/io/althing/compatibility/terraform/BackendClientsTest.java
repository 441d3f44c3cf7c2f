package io.althing.compatibility.terraform;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackDetails;
import io.althing.compatibility.terraform.TerraformProgram.Outcome;
import io.althing.compatibility.terraform.TerraformProgram.Started;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The real `tofu` and `terraform` on the backends that a cluster serves.
@Tag("extended")
class BackendClientsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// An apply that holds its lock until the file `go` exists.
    private static final String WAITING = """
        variable "run" { default = "none" }
        resource "terraform_data" "job" {
          input            = var.run
          triggers_replace = var.run
          provisioner "local-exec" {
            command = "touch started; for i in $(seq 1200); do [ -e go ] && break; sleep 0.05; done"
          }
        }
        """;

    private final StackCluster cluster = StackCluster.shared();

    @TempDir
    Path folder;

    private TerraformProgram user(String program, String user, String stack, String configuration) throws IOException {
        return new TerraformProgram(program, folder.resolve(user))
                .write("main.tf", configuration)
                .useBackend(cluster.endpoint(), stack)
                .init();
    }

    private static Started startApply(TerraformProgram user, String run) throws IOException {
        Started apply = user.start("apply", "-auto-approve", "-no-color", "-var=run=" + run);
        Polling.await(
                "the provisioner runs",
                TIMEOUT,
                () -> Files.exists(user.folder().resolve("started")));
        return apply;
    }

    @ParameterizedTest
    @ValueSource(strings = {"tofu", "terraform"})
    void aSecondUserWaitsAndTheLockOfAKilledApplyIsReleasedByForce(String program) throws IOException {
        String name = "two-users-" + program;
        RemoteStack stack = cluster.client().stack(name);
        TerraformProgram ann = user(program, "ann", name, WAITING);
        TerraformProgram bob = user(program, "bob", name, WAITING).write("go", "");

        Started first = startApply(ann, "ann");
        Started second = bob.start("apply", "-auto-approve", "-no-color", "-lock-timeout=60s", "-var=run=bob");
        Polling.await(
                "the second user waits",
                TIMEOUT,
                () -> !stack.describe().waiters().isEmpty());
        ann.write("go", "");

        assertThat(first.await().output()).contains("1 added, 0 changed, 0 destroyed");
        assertThat(second.await().output()).contains("1 added, 0 changed, 1 destroyed");
        assertThat(cluster.ctl("state diff " + name)).contains("~ input.value = \"ann\" -> \"bob\"");

        Files.delete(ann.folder().resolve("go"));
        Files.delete(ann.folder().resolve("started"));
        startApply(ann, "killed").kill();
        String id = stack.describe().summary().lock().orElseThrow().id();

        Outcome locked = bob.run("plan", "-no-color");
        assertThat(locked.exitCode()).isEqualTo(1);
        assertThat(locked.output()).contains("Error acquiring the state lock", id);

        bob.succeed("force-unlock", "-force", id);

        assertThat(bob.succeed("apply", "-auto-approve", "-no-color", "-var=run=again"))
                .contains("1 added");
        assertThat(stack.describe().events())
                .filteredOn(event -> event.kind().equals("UNLOCK_FORCED"))
                .extracting(StackDetails.Event::lockId)
                .containsExactly(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tofu", "terraform"})
    @Tag("thorough")
    void aStateIsPulledPushedAndMovedThroughAllBackends(String program) throws IOException {
        String name = "moved-" + program;
        TerraformProgram user = user(program, "ann", name, TerraformProgram.requiring("tls") + """
            resource "tls_private_key" "a" { algorithm = "ED25519" }
            resource "terraform_data" "copy" { input = tls_private_key.a.private_key_pem }
            output "public" { value = tls_private_key.a.public_key_fingerprint_md5 }
            """);
        user.succeed("apply", "-auto-approve");
        String pulled = user.succeed("state", "pull");
        assertThat(pulled).contains("PRIVATE KEY");
        assertThat(cluster.ctl("state diff " + name))
                .contains("+ algorithm = \"ED25519\"", "+ private_key_pem = (sensitive value)", "+ output.public")
                .doesNotContain("PRIVATE KEY");

        user.write("other.json", pulled.replaceFirst("\"lineage\": ?\"", "$0other-"));
        assertThat(user.run("state", "push", "-force", "-no-color", "other.json")
                        .output())
                .contains("409");
        user.write("next.json", pulled.replaceFirst("\"serial\": ?\\d+", "\"serial\": 41"));
        user.succeed("state", "push", "next.json");
        assertThat(cluster.client().stack(name).describe().versions().getFirst().serial())
                .isGreaterThan(40);

        migrate(user, """
            backend "consul" {
              address = "127.0.0.1:%d"
              path    = "states/%s"
            }
            """.formatted(cluster.members().protocolPort(0, "consul"), name));
        user.write("kubeconfig", cluster.ctl("kubeconfig"));
        migrate(user, """
            backend "kubernetes" {
              config_path   = "kubeconfig"
              secret_suffix = "%s"
            }
            """.formatted(name));
        user.useBackend(cluster.endpoint(), name + "-back").init("-migrate-state", "-force-copy");

        assertThat(user.succeed("plan", "-detailed-exitcode", "-no-color")).contains("No changes");
        assertThat(cluster.ctl("state diff " + name + "-back"))
                .isEqualTo(cluster.ctl("state diff " + name + " --to 1"));
    }

    private static void migrate(TerraformProgram user, String backend) throws IOException {
        user.write("backend.tf", "terraform {\n" + backend + "}\n").init("-migrate-state", "-force-copy");
    }
}
