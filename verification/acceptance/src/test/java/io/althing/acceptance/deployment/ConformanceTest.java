package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.acceptance.deployment.Sandbox.Engine;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the conformance tests of Kubernetes 1.34, unchanged, against `althing up --node --containers`.
@Tag("extended")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class ConformanceTest {
    private static final Path CHECKOUT = OPS.getParent();
    private static final Path PROGRAMS = CHECKOUT.resolve("target/judges/conformance");
    private static final Path NOT_PASSED = Sandbox.SCRIPTS.resolve("conformance-not-passed.txt");
    private static final int ALL_COUNT = 424;

    /// The tests mostly wait, so there are far more processes than cores.
    private static final int PROCESSES = 16;

    /// Short tests of webhooks in containers, the proxy, DNS, quotas, controllers and volumes.
    private static final List<String> SLICE = List.of(
            "AdmissionWebhook.* should mutate configmap",
            "DNS should provide DNS for services",
            "ReplicationController should serve a basic image",
            "ReplicationController should surface a failure condition",
            "DisruptionController should block an eviction",
            "EmptyDir volumes volume on tmpfs");

    @TempDir
    Path folder;

    @Test
    void aSlicePasses() throws IOException {
        // The first build takes six minutes of processor time, which is a tenth of the budget of all tests.
        assumeTrue(Files.exists(PROGRAMS.resolve("conformance.test")), "run build-conformance-programs once");

        Map<String, String> results = run(3, "--focus=" + String.join("|", SLICE));

        assertThat(results)
                .hasSize(SLICE.size())
                .allSatisfy((_, failure) -> assertThat(failure).isEmpty());
    }

    @Test
    @Tag("thorough")
    void allPassExceptTheListedOnes() throws IOException {
        List<String> listed = notPassed();

        Map<String, String> results = run(PROCESSES, "--skip=" + String.join("|", listed));

        // Each line of the list must match exactly one test.
        assertThat(results)
                .hasSize(ALL_COUNT - listed.size())
                .allSatisfy((_, failure) -> assertThat(failure).isEmpty());
        System.out.println(results.size() + " conformance tests have passed.");
    }

    private static List<String> notPassed() throws IOException {
        return Files.readAllLines(NOT_PASSED).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /// Returns the message of the failure for each test that has run, which is empty if it has passed.
    private Map<String, String> run(int processes, String selection) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "a sandbox needs root");
        List.of("go", "busybox", "curl", "dig", "nc", "ss", "umoci", "docker-registry", "openssl")
                .forEach(ForeignPrograms::find);
        String sources = ChildProgram.of(Sandbox.SCRIPTS.resolve("build-conformance-programs"))
                .separateErrors()
                .limit(Duration.ofMinutes(45))
                .run()
                .orThrow()
                .strip();
        try (var sandbox = Sandbox.start(
                folder, Engine.ALTHING, CHECKOUT.resolve("althing").toString())) {
            sandbox.run(Sandbox.SCRIPTS + "/build-conformance-images images " + PROGRAMS + " " + sources);
            sandbox.run(Sandbox.SCRIPTS + "/start-registry $PWD/images");
            // A failing test can print its pods' logs a hundred times, which would fill the heap.
            String output = sandbox.command("KUBE_TEST_REPO_LIST=$SANDBOX/registries.yaml " + PROGRAMS
                            + "/ginkgo \"$SELECTION\" --procs=" + processes
                            + " --label-filter=Conformance --seed=1 --timeout=90m --no-color"
                            + " --output-dir=$PWD --json-report=report.json "
                            + PROGRAMS
                            + "/conformance.test -- --kubeconfig=$KUBECONFIG --kubectl-path="
                            + ForeignPrograms.find("kubectl") + " --dump-logs-on-failure=false 2>&1 | tail -c 100000")
                    .environment("SELECTION", selection)
                    .limit(Duration.ofMinutes(100))
                    .run()
                    .output();
            assertThat(folder.resolve("report.json")).as(output).exists();
            return results(folder.resolve("report.json"));
        }
    }

    /// Reads only the needed fields, because the report also has the output of the tests, which can take 200 MB.
    private static Map<String, String> results(Path report) throws IOException {
        Map<String, String> results = new TreeMap<>();
        var mapper = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        for (TestReport test : mapper.readValue(report.toFile(), SuiteReport[].class)[0].tests()) {
            if (test.type().equals("It") && !List.of("skipped", "pending").contains(test.state())) {
                results.put(
                        test.containers() + " " + test.text(),
                        test.state().equals("passed") ? "" : test.state() + ": " + test.failure());
            }
        }
        return results;
    }

    /// Ginkgo's report of a suite.
    private record SuiteReport(@JsonProperty("SpecReports") List<TestReport> tests) {}

    private record TestReport(
            @JsonProperty("LeafNodeType") String type,
            @JsonProperty("State") String state,
            @JsonProperty("ContainerHierarchyTexts") JsonNode containers,
            @JsonProperty("LeafNodeText") String text,
            @JsonProperty("Failure") Failure failure) {}

    private record Failure(@JsonProperty("Message") String message) {}
}
