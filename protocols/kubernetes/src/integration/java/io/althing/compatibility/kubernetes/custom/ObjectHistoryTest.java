package io.althing.compatibility.kubernetes.custom;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ObjectHistoryTest {
    @Test
    void ctlShowsDifferencesAndRestoresADeletedObject() {
        KubernetesCluster cluster = KubernetesCluster.shared();
        String namespace = cluster.newNamespace();
        String manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop, namespace: " + namespace
                + "}\ndata: {greeting: %s}";
        String first =
                Manifests.apply(manifest.formatted("hello")).getMetadata().getResourceVersion();
        cluster.client()
                .resource(Manifests.apply(manifest.formatted("goodbye")))
                .delete();

        assertThat(cluster.ctl("object history cm shop --limit 2 -n " + namespace)
                        .ok())
                .containsSubsequence(": deleted ", ": modified ", "-", "greeting: hello", "+", "greeting: goodbye")
                .doesNotContain(": added");
        assertThat(cluster.ctl("object restore configmap shop " + first + " -n " + namespace)
                        .ok())
                .contains("is created again");
        assertThat(cluster.client()
                        .configMaps()
                        .inNamespace(namespace)
                        .withName("shop")
                        .get()
                        .getData())
                .containsEntry("greeting", "hello");
        assertThat(cluster.ctl("object history gadget shop").failed())
                .contains("doesn't have a resource type \"gadget\"");
        assertThat(cluster.ctl("object history cm absent").failed()).contains("configmaps \"absent\" not found");
    }

    @Test
    void aUserSeesWhatItsBindingsAllowAndNoValueOfASecret() {
        try (var cluster = new KubernetesCluster(1);
                var http = HttpClient.newHttpClient()) {
            cluster.client().resourceList("""
                    ---
                    {apiVersion: v1, kind: Secret, metadata: {name: shop-key, namespace: default,
                      annotations: {copy: swordfish}}, stringData: {password: swordfish}}
                    ---
                    {apiVersion: v1, kind: ConfigMap, metadata: {name: shop-settings, namespace: default}}
                    ---
                    {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: r, namespace: default},
                      rules: [{apiGroups: [''], resources: [secrets], verbs: [get, list]}]}
                    ---
                    {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding,
                      metadata: {name: r, namespace: default},
                      roleRef: {kind: Role, name: r}, subjects: [{kind: User, name: ann}]}
                    """).create();
            for (String command : List.of(
                    "user add root:password", "user add ann:password", "user grant-role root root", "auth enable")) {
                cluster.ctl(command).ok();
            }
            URI member = cluster.members().endpoints().getFirst();
            BiFunction<String, String, HttpRequest.Builder> post =
                    (path, body) -> HttpRequest.newBuilder(member.resolve(path))
                            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
            Function<HttpRequest.Builder, String> send =
                    request -> http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                            .join()
                            .body();
            String token = ObjectJson.parse(
                            send.apply(post.apply("/v3/auth/authenticate", "{'name':'ann','password':'password'}"))
                                    .getBytes(UTF_8))
                    .path("token")
                    .asText();
            BiFunction<String, String, String> ann = (path, body) ->
                    send.apply(post.apply("/althing/v1/" + path, body).header("Authorization", token));

            assertThat(ann.apply("kubernetes/history", "{'resource':'secret','namespace':'default','name':'shop-key'}"))
                    .contains("password: (hidden, 9 bytes)")
                    .doesNotContain("swordfish", "c3dvcmRmaXNo");
            assertThat(ann.apply("kubernetes/kinds", "{'namespace':'default'}"))
                    .contains("Secret")
                    .doesNotContain("ConfigMap", "kube-system");
            assertThat(ann.apply("kubernetes/list", "{'resource':'secrets','namespace':'default'}"))
                    .contains("shop-key");
            assertThat(ann.apply("search/find", "{'text':'shop'}"))
                    .contains(Base64.getEncoder().encodeToString("secrets/default/shop-key".getBytes(UTF_8)))
                    .doesNotContain("\",\"Y29u", "[\"Y29u");
            assertThat(ann.apply("kubernetes/list", "{'resource':'secrets'}")).contains("cannot list");
            assertThat(ann.apply(
                            "kubernetes/history", "{'resource':'cm','namespace':'default','name':'shop-settings'}"))
                    .contains("cannot get");
            assertThat(ann.apply(
                            "kubernetes/restore",
                            "{'resource':'secret','namespace':'default','name':'shop-key','revision':9}"))
                    .contains("cannot update");
            assertThat(ann.apply("kubernetes/rollout", "{'namespace':'default','name':'web'}"))
                    .contains("cannot get");
        }
    }
}
