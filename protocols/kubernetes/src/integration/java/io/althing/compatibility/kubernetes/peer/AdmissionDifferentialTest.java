package io.althing.compatibility.kubernetes.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.patch.Patches;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares Pod Security, LimitRanges, admission policies and the approval of certificates with kube-apiserver.
@Tag("extended")
class AdmissionDifferentialTest {
    private static final String LABEL = "pod-security.kubernetes.io/";
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

    private final JsonApi real = RealApiServer.shared();
    private final KubernetesCluster cluster = KubernetesCluster.shared();
    private final JsonApi ours =
            new JsonApi(HttpClient.newHttpClient(), cluster.url(0).toString(), "");
    private final List<String> differences = new ArrayList<>();
    private final JsonNode cases;

    AdmissionDifferentialTest() throws IOException, GeneralSecurityException {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("admission.yaml"))) {
            cases = RequestBodies.yaml(file.readAllBytes(), _ -> {});
        }
    }

    @AfterEach
    void bothServersHaveAgreed() {
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static ObjectNode yaml(String text) {
        return (ObjectNode) RequestBodies.yaml(text.getBytes(UTF_8), _ -> {});
    }

    /// Sends a request to both servers, and returns the status code of kube-apiserver.
    private int compare(String method, String path, JsonNode body) {
        String mediaType = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        JsonApi.Answer expected = real.send(method, path, mediaType, body);
        String actual = verdict(ours.send(method, path, mediaType, body));
        if (!actual.equals(verdict(expected))) {
            differences.add(path + " " + body + "\n  real: " + verdict(expected) + "\n  ours: " + actual);
        }
        return expected.code();
    }

    /// Leaves out the explanations in parentheses, which have our own wording, and one plural.
    private static String verdict(JsonApi.Answer answer) {
        Stream<String> texts = answer.code() == 422
                        && !answer.body().path("message").asText().contains("denied request")
                ? answer.body().findValuesAsText("field").stream().distinct().sorted()
                : Stream.concat(
                        Stream.of(answer.body().path("message").asText()),
                        answer.warnings().stream().filter(each -> each.matches(".*(PodSecurity|host namespaces).*")));
        return answer.code() + " "
                + texts.toList()
                        .toString()
                        .replace("AppArmor profiles", "AppArmor profile")
                        .replaceAll(" \\((?!and )[^)]*\\)", "")
                + (answer.body().at("/spec/signerName").isTextual()
                        ? answer.body().at("/status/conditions").findValuesAsText("type")
                        : "");
    }

    private String namespace(String name, String labels) {
        compare("POST", NAMESPACES, yaml("metadata: {name: %s, labels: {%s}}".formatted(name, labels)));
        return NAMESPACES + "/" + name;
    }

    /// Returns a pod that meets the level `restricted`, with the changes of one case.
    private ObjectNode pod(JsonNode change) {
        ObjectNode pod = Patches.merge(
                cases.path("restricted").deepCopy(),
                change.path("pod").isObject() ? change.path("pod") : ObjectJson.object());
        ObjectNode container = cases.path("container").deepCopy();
        ObjectNode spec = pod.withObjectProperty("spec");
        spec.withArrayProperty(change.path("list").asText("containers"))
                .add(change.has("container") ? Patches.merge(container, change.path("container")) : container);
        if (!spec.has("containers")) {
            spec.putArray("containers")
                    .add(cases.path("container").<ObjectNode>deepCopy().put("name", "b"));
        }
        return pod;
    }

    @Test
    @Tag("thorough")
    void eachLevelAndVersionRejectsTheSamePodsForTheSameReasons() {
        Set<Integer> codes = new TreeSet<>();
        for (String level : List.of("baseline", "restricted")) {
            for (String version : List.of("v1.7", "v1.18", "v1.22", "v1.24", "v1.28", "v1.31", "v1.99", "latest")) {
                String namespace = namespace(
                        level + "-" + version.replace('.', '-'),
                        LABEL + "enforce: " + level + ", " + LABEL + "enforce-version: " + version);
                cases.path("changes")
                        .forEach(each -> codes.add(compare("POST", namespace + "/pods?dryRun=All", pod(each))));
            }
        }
        assertThat(codes).as(String.join("\n", differences)).containsOnly(201, 403);
    }

    @Test
    void labelsAreValidatedAndExistingPodsAndTemplatesCauseWarnings() {
        Stream.of(
                        "enforce: strict",
                        "warn: ''",
                        "audit-version: '1.30'",
                        "enforce-version: v1.030",
                        "enforced: baseline")
                .forEach(each -> namespace("wrong-label", LABEL + each));
        String namespace = namespace("tightened", LABEL + "audit: restricted");
        ObjectNode pod = pod(yaml("pod: {spec: {hostPID: true}}"));
        for (String name : List.of("c", "a", "b")) {
            compare("POST", namespace + "/pods", Patches.merge(pod, yaml("metadata: {name: " + name + "}")));
        }
        ObjectNode template = yaml("metadata: {name: a}").set("template", pod);
        ObjectNode cronJob = yaml("{metadata: {name: a}, spec: {schedule: '0 0 1 1 *'}}");
        cronJob.withObject("/spec/jobTemplate/spec")
                .set("template", Patches.merge(pod, yaml("spec: {restartPolicy: Never}")));
        for (String label :
                List.of("warn: baseline", "warn: null", "enforce: baseline", "warn: privileged", "warn: x")) {
            compare("PATCH", namespace, yaml("metadata: {labels: {" + LABEL + label + "}}"));
            compare("POST", namespace + "/pods?dryRun=All", pod);
            compare("POST", namespace + "/podtemplates?dryRun=All", template);
            compare("POST", "/apis/batch/v1/namespaces/tightened/cronjobs?dryRun=All", cronJob);
        }
        assertThat(compare("PATCH", namespace + "/pods/a", yaml("metadata: {labels: {a: b}}")))
                .isEqualTo(200);
        ObjectNode newImage = pod(yaml("container: {image: b}")).retain("spec");
        assertThat(compare("PATCH", namespace + "/pods/a", newImage)).isEqualTo(403);
    }

    @Test
    void limitRangesGiveTheSameVerdictsAndDefaults() {
        String namespace = namespace("ranged", "");
        assertThat(compare("POST", namespace + "/limitranges", cases.path("limitRange")))
                .isEqualTo(201);
        for (JsonNode change : cases.path("amounts")) {
            List<String> results = Stream.of(real, ours)
                    .map(api -> api.send("POST", namespace + "/pods?dryRun=All", "application/json", pod(change)))
                    .map(answer -> answer.code() + " "
                            + answer.body().findValues("resources").stream()
                                    .flatMap(each -> Stream.of("/limits/cpu", "/requests/cpu", "/requests/memory")
                                            .map(each::at))
                                    .toList())
                    .toList();
            assertThat(results.getLast()).as(change.toString()).isEqualTo(results.getFirst());
        }
    }

    @Test
    void admissionPoliciesGiveTheSameVerdicts() {
        String maps = namespace("policed", "policed: 'yes'") + "/configmaps?dryRun=All";
        String group = "/apis/admissionregistration.k8s.io/v1/";
        assertThat(compare("POST", group + "validatingadmissionpolicies", cases.path("policy")))
                .isEqualTo(201);
        assertThat(compare("POST", group + "validatingadmissionpolicybindings", cases.path("binding")))
                .isEqualTo(201);
        Polling.await(
                "kube-apiserver to load the policy",
                Duration.ofSeconds(60),
                () -> real.send("POST", maps, "application/json", cases.at("/configMaps/0"))
                                .code()
                        != 201);

        cases.path("configMaps").forEach(each -> compare("POST", maps, each));
        compare("POST", namespace("free", "") + "/configmaps", cases.at("/configMaps/0"));
    }

    private void createRequest(String name) {
        String pem = Base64.getEncoder()
                .encodeToString(cases.path("request").asText().getBytes(UTF_8));
        ObjectNode request = yaml("{metadata: {name: %s}, spec: {signerName: a.io/b, usages: [any], request: '%s'}}"
                .formatted(name, pem));
        assertThat(compare("POST", REQUESTS, request)).isEqualTo(201);
    }

    @Test
    void onlyTheSubresourceApprovalDecidesAboutACertificate() {
        createRequest("steps");
        for (JsonNode step : cases.path("approvals")) {
            compare(
                    "PATCH",
                    REQUESTS + "/steps" + step.path("path").asText(),
                    ObjectJson.object().set("status", step.path("status")));
        }
    }

    @Test
    void kubectlApprovesAndDenies() {
        Stream.of("approve", "deny").forEach(each -> {
            createRequest(each);
            cluster.kubectl().ok("certificate " + each + " " + each);
        });

        assertThat(cluster.kubectl().ok("get csr approve deny")).containsPattern("approve .*Approved\ndeny .*Denied");
    }
}
