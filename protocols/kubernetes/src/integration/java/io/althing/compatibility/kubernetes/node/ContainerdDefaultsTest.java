package io.althing.compatibility.kubernetes.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.peer.GoBuild;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the OCI specifications that a node passes to `runc` with the defaults that containerd's
/// own code generates: system calls, capabilities, devices, masked paths and mounts.
@Tag("thorough")
class ContainerdDefaultsTest {
    private static final String SOURCES = "protocols/kubernetes/src/integration/containerd";

    private static Path sources() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(folder.resolve(SOURCES))) {
            folder = Objects.requireNonNull(folder.getParent(), "the test must run inside the repository");
        }
        return folder.resolve(SOURCES);
    }

    /// Starts a pod, and returns the specifications of all containers of the node by their names.
    ///
    /// @param contexts the `securityContext` of each container, by the container's name
    private static Map<String, JsonNode> start(
            NodeCluster cluster, Path bundles, String name, Map<String, String> contexts) throws IOException {
        ObjectNode pod = ObjectJson.object();
        pod.putObject("metadata").put("name", name);
        ArrayNode containers =
                pod.putObject("spec").put("terminationGracePeriodSeconds", 0).putArray("containers");
        contexts.forEach((container, context) -> containers.add(
                NodeCluster.yaml("{name: %s, image: 'box:1', command: [sh, -c, sleep 600, %1$s], securityContext: %s}"
                        .formatted(container, context))));
        cluster.ok("POST", "pods", pod.toString());
        cluster.await("pods/" + name, each -> each.findValues("running").size() == contexts.size());
        Map<String, JsonNode> specifications = new HashMap<>();
        try (Stream<Path> all = Files.list(bundles)) {
            for (Path bundle : all.toList()) {
                JsonNode each = ObjectJson.parse(Files.readAllBytes(bundle.resolve("config.json")));
                specifications.put(each.at("/process/args/3").asText(), each);
            }
        }
        return specifications;
    }

    private static List<String> capabilitiesOf(JsonNode specification) {
        return ObjectJson.texts(specification.at("/process/capabilities/bounding"));
    }

    /// Returns one line for each system call of each rule, and one for the default.
    private static Set<String> rulesOf(JsonNode profile) {
        Set<String> lines = new TreeSet<>();
        lines.add(
                profile.path("defaultAction") + " " + profile.path("defaultErrnoRet") + profile.path("architectures"));
        for (JsonNode rule : profile.path("syscalls")) {
            List<String> conditions = ObjectJson.stream(rule.path("args"))
                    .map(each -> each.path("index") + " " + each.path("op") + " " + each.path("value") + " "
                            + each.path("valueTwo").asLong())
                    .toList();
            ObjectJson.texts(rule.path("names"))
                    .forEach(name -> lines.add(name + conditions + rule.path("action") + rule.path("errnoRet")));
        }
        return lines;
    }

    @Test
    void aContainerMayDoNoMoreThanUnderContainerd(@TempDir Path folder) throws IOException {
        NodeCluster.containerEnvironment();
        ForeignPrograms.find("go");
        Path program = folder.resolve("containerd-defaults");
        GoBuild.build(sources(), program);
        Path archives = Files.createDirectory(folder.resolve("archives"));
        new TestImage(folder).layer(TestImage.busyboxFiles(folder)).archive(archives.resolve("box.tar"), "box:1");
        Path bundles = folder.resolve("a/containers/bundles");
        Map<String, JsonNode> ours;
        try (var cluster = new NodeCluster(folder, 1)) {
            cluster.startContainerNode("a", "--privileged-namespaces default --image-dir " + archives);
            ours = start(cluster, bundles, "first", Map.of("plain", "{}", "all", "{capabilities: {add: [ALL]}}"));
            Map<String, String> single = new HashMap<>();
            capabilitiesOf(Objects.requireNonNull(ours.get("all")))
                    .forEach(each ->
                            single.put("c" + single.size(), "{capabilities: {drop: [ALL], add: [" + each + "]}}"));
            ours = start(cluster, bundles, "second", single);
        }
        List<String> arguments = new ArrayList<>();
        ours.values().forEach(each -> arguments.add(String.join(",", capabilitiesOf(each))));
        JsonNode theirs = ObjectJson.parse(
                ChildProgram.of(program).arguments(arguments).run().orThrow().getBytes(UTF_8));

        assertThat(ours).hasSizeGreaterThan(20);
        for (JsonNode each : ours.values()) {
            String capabilities = String.join(",", capabilitiesOf(each));
            assertThat(rulesOf(each.at("/linux/seccomp")))
                    .as(capabilities)
                    .hasSameElementsAs(rulesOf(theirs.path("profiles").path(capabilities)));
        }
        compareTheRest(Objects.requireNonNull(ours.get("plain")), theirs.path("spec"));
    }

    private static void compareTheRest(JsonNode ours, JsonNode theirs) {
        for (String set : List.of("bounding", "effective", "permitted", "inheritable", "ambient")) {
            assertThat(ObjectJson.texts(ours.at("/process/capabilities/" + set)))
                    .isSubsetOf(ObjectJson.texts(theirs.at("/process/capabilities/" + set)));
        }
        for (String paths : List.of("/linux/maskedPaths", "/linux/readonlyPaths")) {
            assertThat(ObjectJson.texts(ours.at(paths))).containsAll(ObjectJson.texts(theirs.at(paths)));
        }
        for (String devices : List.of("/linux/devices", "/linux/resources/devices")) {
            assertThat(ours.at(devices)).isEqualTo(theirs.at(devices));
        }
        assertThat(ours.at("/linux/namespaces").findValuesAsText("type"))
                .containsAll(theirs.at("/linux/namespaces").findValuesAsText("type"));
        Map<String, List<String>> options = new HashMap<>();
        ours.path("mounts")
                .forEach(
                        each -> options.put(each.path("destination").asText(), ObjectJson.texts(each.path("options"))));
        for (JsonNode mount : theirs.path("mounts")) {
            String destination = mount.path("destination").asText();
            // As under Kubernetes, /run is a folder of the image, and /dev/shm is the pod's own mount.
            if (!List.of("/run", "/dev/shm").contains(destination)) {
                assertThat(options.get(destination))
                        .as(destination)
                        .containsAll(ObjectJson.texts(mount.path("options")));
            }
        }
        assertThat(options.get("/sys/fs/cgroup")).contains("ro");
    }
}
