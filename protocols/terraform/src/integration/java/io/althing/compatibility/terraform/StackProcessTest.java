package io.althing.compatibility.terraform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ServerProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ctl stack` as a process of its own, with real providers.
@Tag("extended")
class StackProcessTest {
    private static final boolean IS_WHOLE = Integer.getInteger("althing.effort", 1) > 1;
    private static final int EACH = IS_WHOLE ? 50 : 6;
    private static final String MIXED = """
            variable "v" {}
            resource "local_file" "replaced" {
              count    = %1$d
              filename = "out/replaced[${count.index}] ${var.v}"
              content  = "x"
            }
            resource "local_file" "first" {
              count    = %1$d
              filename = "out/first[${count.index}] ${var.v}"
              content  = "x"
              lifecycle { create_before_destroy = true }
            }
            resource "local_file" "keyed" {
              for_each = toset([for i in range(%1$d) : "${var.v}-${i}"])
              filename = "out/keyed[\\"${each.key}\\"] ${var.v}"
              content  = "x"
            }
            resource "terraform_data" "updated" {
              count = %1$d
              input = [var.v, local_file.first[count.index].id]
            }
            """.formatted(EACH);

    private final StackCluster cluster = StackCluster.shared();

    @TempDir
    Path folder;

    @Test
    @Tag("thorough")
    void aKilledApplyForgetsNoResource() throws IOException {
        List<String> moments = !IS_WHOLE
                ? List.of("first.*Creation complete")
                : List.of(
                        "replaced.*Destroying",
                        "replaced.*Destruction complete",
                        "replaced.*Creating",
                        "first.*Creating",
                        "first.*Creation complete",
                        "deposed.*Destroying",
                        "keyed.*Creating",
                        "keyed.*Destroying",
                        "Modifying",
                        "Modification complete");
        Files.writeString(folder.resolve("main.tf"), MIXED);
        String common = " --name killed --plugin-dir " + TerraformProgram.plugins() + " " + folder + " --var v=";
        cluster.ctl("stack apply --auto-approve" + common + "start");
        for (String moment : moments) {
            String version = "v" + moments.indexOf(moment);
            killAt(moment, "stack apply --auto-approve" + common + version);
            // The lock frees itself after ten seconds, which only the whole run waits for once.
            if (!IS_WHOLE || !version.equals("v0")) {
                cluster.run("state", "unlock", "killed", "--yes");
            }
            String unknown = cluster.run("stack", "recover", "--name", "killed").output();
            String state =
                    new String(cluster.client().stack("killed").read().orElseThrow(), UTF_8).replace("\\\"", "\"");
            for (String file : files()) {
                if (!state.contains("out/" + file + "\"")) {
                    assertThat(unknown)
                            .as("killed at %s", moment)
                            .contains("local_file." + file.substring(0, file.indexOf(' ')));
                    Files.delete(folder.resolve("out").resolve(file));
                }
            }
            cluster.ctl("stack apply --auto-approve --assume-not-created" + common + version);
            assertThat(files()).as("killed at %s", moment).hasSize(3 * EACH).allMatch(file -> file.endsWith(version));
            cluster.ctl("stack plan --detailed-exitcode" + common + version);
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(folder.resolve("out"))) {
            return all.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    private Process start(ServerProgram program, String words) throws IOException {
        return ChildProgram.of(program.ctlCommand())
                .arguments((words + " --endpoints " + cluster.endpoint()).split(" "))
                .startPiped();
    }

    private void killAt(String moment, String words) throws IOException {
        Process process = start(ServerProgram.ofProperty().forShortRuns(), words);
        List<String> seen = new ArrayList<>();
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            boolean isReached = lines.lines()
                    .peek(seen::add)
                    .filter(line -> line.matches(".*" + moment + ".*"))
                    .skip(EACH / 5)
                    .findFirst()
                    .isPresent();
            ChildProgram.kill(process);
            assertThat(isReached).as("%s in %s", moment, seen).isTrue();
        }
    }

    /// `-Dalthing.resources=1000` prints the times of both programs, in turns.
    @Test
    void aLargePlanIsTimedBesideTofu() throws IOException {
        int count = Integer.getInteger("althing.resources", 0);
        assumeTrue(count > 0, "-Dalthing.resources gives no size");
        TerraformProgram tofu = new TerraformProgram("tofu", folder.resolve("timed"))
                .useBackend(cluster.endpoint(), "timed")
                .write("main.tf", TerraformProgram.requiring("random", "null") + """
                        resource "random_pet" "a" { count = %1$d }
                        resource "null_resource" "b" {
                          count    = %1$d
                          triggers = { a = random_pet.a[count.index].id }
                        }
                        """.formatted(count / 2))
                .init();
        for (String state : List.of("to create", "to refresh")) {
            for (int round = 0; round < 2; round++) {
                long start = System.nanoTime();
                tofu.succeed("plan", "-no-color");
                long between = System.nanoTime();
                Process ours = start(ServerProgram.ofProperty(), "stack plan " + tofu.folder());
                String output = new String(ours.getInputStream().readAllBytes(), UTF_8);
                assertThat(ChildProgram.awaitExit(ours)).as(output).isZero();
                System.out.printf(
                        "plan of %d resources %s: tofu %d ms, ctl stack %d ms%n",
                        count, state, (between - start) / 1_000_000, (System.nanoTime() - between) / 1_000_000);
            }
            cluster.ctl("stack apply --auto-approve " + tofu.folder());
        }
    }
}
