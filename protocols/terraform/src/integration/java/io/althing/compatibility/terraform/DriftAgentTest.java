package io.althing.compatibility.terraform;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.agent.drift.DriftAgent;
import io.althing.agent.drift.DriftOptions;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackDrift;
import io.althing.client.stack.StackPlan;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An agent with the real provider `local`, on a stack that `tofu` has applied.
@Tag("extended")
class DriftAgentTest {
    private static final String FILES = TerraformProgram.requiring("local") + """
        resource "local_file" "motd" {
          filename = "${path.module}/motd"
          content  = "welcome"
        }
        resource "local_sensitive_file" "key" {
          filename = "${path.module}/key"
          content  = "hunter2"
        }
        """;

    private final StackCluster cluster = StackCluster.shared();
    private final String name = "drift-" + UUID.randomUUID();
    private final RemoteStack stack = cluster.client().stack(name);

    @TempDir
    Path folder;

    private TerraformProgram tofu;

    @BeforeEach
    void apply() throws IOException {
        tofu = new TerraformProgram("tofu", folder)
                .write("main.tf", FILES)
                .useBackend(cluster.endpoint(), name)
                .init();
        tofu.succeed("apply", "-auto-approve");
    }

    /// @param seconds between two checks
    private DriftAgent start(String policy, int seconds) throws IOException {
        var flags = List.of(
                "--stack=" + folder,
                "--name=" + name,
                "--server=" + cluster.endpoint(),
                "--plugin-dir=" + TerraformProgram.plugins(),
                "--on-drift=" + policy,
                "--interval-seconds=" + seconds);
        return DriftAgent.start(DriftOptions.parse(flags, Map.of()));
    }

    private void awaitReport(String what, Predicate<StackDrift> condition) {
        Polling.await(
                what,
                Duration.ofSeconds(60),
                () -> stack.describe()
                        .summary()
                        .drift()
                        .filter(drift -> {
                            assertThat(drift.error()).isEmpty();
                            return condition.test(drift);
                        })
                        .isPresent());
    }

    @Test
    @Tag("thorough")
    void aChangedFileIsReportedAndIsRestoredAfterApproval() throws IOException {
        tofu.write("motd", "defaced").write("key", "stolen");
        try (var _ = start("report", 3_600)) {
            awaitReport("the drift is reported", drift -> drift.count() == 2);
        }
        assertThat(stack.drift().resources()).containsExactly("local_file.motd", "local_sensitive_file.key");
        assertThat(cluster.ctl("state drift " + name))
                .contains("2 resources differ", "welcome")
                .doesNotContain("hunter2");
        assertThat(cluster.send("GET", "/metrics", "").body())
                .contains("althing_stack_drifted_resources{stack=\"" + name + "\"} 2");

        try (var _ = start("approve", 3_600)) {
            awaitReport("a plan is submitted", drift -> drift.plan() == 1);
            assertThat(folder.resolve("motd")).hasContent("defaced");
            cluster.ctl("state approve " + name + " 1");
            awaitReport("the drift is gone", drift -> drift.count() == 0);
        }

        assertThat(folder.resolve("motd")).hasContent("welcome");
        assertThat(folder.resolve("key")).hasContent("hunter2");
        assertThat(stack.plan(1).status()).isEqualTo(StackPlan.Status.APPLIED);
        assertThat(cluster.ctl("state run " + name) + cluster.ctl("state diff " + name + " --to 1"))
                .containsPattern("local_file.motd +create +done")
                .doesNotContain("hunter2");
        assertThat(tofu.succeed("plan", "-detailed-exitcode", "-no-color")).contains("No changes");
    }

    @Test
    void aRepairThatReplacesAnObjectWithoutDriftWaitsForApproval() throws IOException {
        tofu.write("more.tf", "resource \"terraform_data\" \"built\" { triggers_replace = local_file.motd.id }")
                .succeed("apply", "-auto-approve");
        tofu.write("motd", "defaced");
        try (var _ = start("converge", 3_600)) {
            awaitReport("the stack is checked", _ -> true);
            assertThat(stack.describe().plans())
                    .extracting(StackPlan::status)
                    .containsExactly(StackPlan.Status.PENDING);
            assertThat(folder.resolve("motd")).hasContent("defaced");
            cluster.ctl("state approve " + name + " 1");
            awaitReport("the drift is gone", drift -> drift.count() == 0);
        }
        assertThat(folder.resolve("motd")).hasContent("welcome");
    }

    @Test
    void thePolicyRestoresAFileButDestroysNothingWithoutApproval() throws IOException {
        try (var _ = start("converge", 1)) {
            awaitReport("the stack is checked", drift -> drift.count() == 0);
            tofu.write("motd", "defaced");
            awaitReport(
                    "the file is restored",
                    drift -> drift.count() == 0 && !stack.describe().runs().isEmpty());
            assertThat(folder.resolve("motd")).hasContent("welcome");

            Path older = Files.writeString(
                    folder.resolve("older"), FILES.substring(0, FILES.indexOf("resource \"local_sens")));
            Files.move(older, folder.resolve("main.tf"), StandardCopyOption.ATOMIC_MOVE);
            awaitReport("a plan is submitted", drift -> drift.plan() == 1);
        }
        assertThat(folder.resolve("key")).hasContent("hunter2");
    }
}
