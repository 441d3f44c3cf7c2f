package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A writer of a team tries to get rid of the restrictions that root has put on its namespace.
class TeamNamespaceTest {
    private static final String SHOP = "/api/v1/namespaces/shop";
    private static final String MERGE = "application/merge-patch+json";
    private static final String JSON = "application/json";

    @AutoClose
    private final KubernetesCluster cluster = new KubernetesCluster(1);

    /// Returns the status and the body of the response. In the body, `~` is the prefix of Pod Security.
    private String send(String user, String method, String path, String type, String body) {
        var response = cluster.send(
                0,
                method,
                path,
                body.replace('\'', '"').replace("~", "pod-security.kubernetes.io/"),
                "Authorization",
                "Bearer " + user + ":secret",
                "Content-Type",
                type);
        return response.statusCode() + " " + response.body();
    }

    private String label(String user, String subresource, String labels) {
        return send(user, "PATCH", SHOP + subresource, MERGE, "{'metadata':{'labels':{" + labels + "}}}");
    }

    private String review(String sender, String user) {
        String spec = "{'spec':{'user':'" + user
                + "','resourceAttributes':{'namespace':'shop','verb':'get','resource':'pods'}}}";
        return send(
                sender, "POST", "/apis/authorization.k8s.io/v1/namespaces/shop/localsubjectaccessreviews", JSON, spec);
    }

    private void checkThatAReviewConfirmsNoUserOutsideTheTeam() {
        String binding = "{'metadata':{'name':'a'},'roleRef':{'kind':'ClusterRole','name':'view'},'subjects':["
                + "{'kind':'User','name':'auditor'},"
                + "{'kind':'Group','name':'auditors'},{'kind':'ServiceAccount','namespace':'bank','name':'a'},"
                + "{'kind':'ServiceAccount','namespace':'shop','name':'a'}]}";
        assertThat(send("root", "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", JSON, binding))
                .startsWith("201");
        for (String hidden :
                List.of("auditor", "system:serviceaccount:bank:a", "sam2','groups':['auditors'],'uid':'")) {
            assertThat(review("root", hidden)).contains("\"allowed\":true");
            assertThat(review("sam", hidden)).contains("\"allowed\":false");
        }
        assertThat(review("sam", "system:serviceaccount:shop:a")).contains("\"allowed\":true");
        assertThat(List.of(review("sam", "sam"), review("root", "root"), review("root", "sam")))
                .allMatch(each -> each.contains("\"allowed\":true"));
        assertThat(List.of(review("sam", "root"), review("sam", "absent")))
                .allMatch(each -> each.contains("\"allowed\":false"));
    }

    private void enableAuthentication() {
        List.of(
                        "team add shop",
                        "user add sam:secret",
                        "user grant-role sam shop:admin",
                        "user add root:secret",
                        "user grant-role root root",
                        "auth enable")
                .forEach(each -> cluster.ctl(each).ok());
    }

    @Test
    void aTeamCannotEscapeItsQuota() {
        enableAuthentication();
        String quota = "{'metadata':{'name':'a'},'spec':{'hard':{'secrets':'0'}}}";
        assertThat(send("root", "POST", SHOP + "/resourcequotas", JSON, quota)).startsWith("201");

        String orphan = "{'metadata':{'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'a','uid':'a'}]}}";
        assertThat(List.of(
                        send("sam", "DELETE", SHOP + "/resourcequotas/a", JSON, ""),
                        send("sam", "DELETE", SHOP + "/resourcequotas", JSON, ""),
                        send("sam", "PATCH", SHOP + "/resourcequotas/a", MERGE, "{'spec':{'hard':null}}"),
                        send("sam", "PATCH", SHOP + "/resourcequotas/a/status", MERGE, "{'status':{'used':null}}"),
                        send("sam", "DELETE", SHOP, JSON, ""),
                        send("sam", "PATCH", SHOP, MERGE, orphan),
                        send("sam", "POST", "/api/v1/namespaces", JSON, "{'metadata':{'name':'shop-2'}}"),
                        send("sam", "POST", SHOP + "/secrets", JSON, "{'metadata':{'name':'a'}}")))
                .allSatisfy(each -> assertThat(each).startsWith("403"));
    }

    @Test
    void onlyAUserWithClusterWideRightsWeakensTheLabels() {
        enableAuthentication();
        checkThatAReviewConfirmsNoUserOutsideTheTeam();
        assertThat(label("root", "", "'~enforce':'baseline','~enforce-version':'v1.30','~audit':'restricted'"))
                .startsWith("200");

        for (String weaker : List.of(
                "'~enforce':null",
                "'~enforce':'privileged'",
                "'~enforce-version':'v1.29'",
                "'~enforce':'restricted','~enforce-version':'v1.0'",
                "'~audit':'baseline'",
                "'resource.kubernetes.io/admin-access':'true'")) {
            assertThat(label("sam", "", weaker)).as(weaker).startsWith("403").contains("all namespaces");
            label("sam", "/status", weaker);
        }
        String bare = "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'shop'}}";
        assertThat(send("sam", "PUT", SHOP, JSON, bare)).startsWith("403");
        send("sam", "PUT", SHOP + "/finalize", JSON, bare);
        String pod = "{'metadata':{'name':'a'},'spec':{'hostPID':true,'containers':[{'name':'a','image':'a'}]}}";
        assertThat(send("sam", "POST", SHOP + "/pods", JSON, pod)).contains("violates PodSecurity");

        assertThat(label("sam", "", "'~enforce':'restricted','~enforce-version':null,'colour':'red'"))
                .startsWith("200");
        // `ctl team update` would create the namespace again without its labels.
        assertThat(send("sam", "DELETE", SHOP, JSON, "")).startsWith("403").contains("all namespaces");
        String orphan = "{'metadata':{'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'a','uid':'a'}]}}";
        assertThat(send("sam", "PATCH", SHOP, MERGE, orphan)).startsWith("403");
        assertThat(label("root", "", "'~enforce':null,'~audit':null")).startsWith("200");

        // A namespace that was created again would have no labels.
        send("sam", "PUT", SHOP + "/finalize", JSON, bare);
        assertThat(send("sam", "DELETE", SHOP, JSON, "")).startsWith("200");
        Polling.await(
                "the deletion",
                Duration.ofMinutes(1),
                () -> send("sam", "GET", SHOP, JSON, "").startsWith("404"));
        assertThat(List.of(
                        send("sam", "POST", "/api/v1/namespaces", JSON, bare),
                        send("sam", "PATCH", SHOP + "?fieldManager=sam", "application/apply-patch+yaml", bare),
                        send("sam", "POST", SHOP + "/pods", JSON, pod)))
                .allSatisfy(each -> assertThat(each).matches("(?s)40[34].*"));
    }
}
