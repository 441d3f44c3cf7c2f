package io.althing.compatibility.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Users, tokens and roles, in a cluster of two members with authentication.
@Tag("extended")
class KubernetesAccessTest {
    private static final String ROOT = " --user root:secret";
    private static final AtomicInteger TEAMS = new AtomicInteger();
    private static KubernetesCluster cluster;
    private static Kubectl root;

    private final String team = "team" + TEAMS.incrementAndGet();
    private final Kubectl admin = root.in(team);
    private final String maps = "/api/v1/namespaces/" + team + "/configmaps";

    @BeforeAll
    static void start() {
        ForeignPrograms.find("kubectl");
        cluster = new KubernetesCluster(2);
        try (Althing althing = cluster.members().connect()) {
            althing.access().addUser("root", "secret").await();
        }
        cluster.ctl("user grant-role root root").ok();
        cluster.ctl("auth enable").ok();
        root = new Kubectl(cluster.save(cluster.ctl("kubeconfig" + ROOT).ok()));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /// The team has a namespace, a user and a role of the cluster, all with its name.
    @BeforeEach
    void addTeam() {
        assertThat(send("root:secret", "POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + team + "\"}}")
                        .statusCode())
                .isEqualTo(201);
        cluster.ctl("user add " + team + " --no-password" + ROOT).ok();
        cluster.ctl("role add " + team + ROOT).ok();
        cluster.ctl("user grant-role " + team + " " + team + ROOT).ok();
    }

    private Kubectl user() {
        return new Kubectl(cluster.save(
                        cluster.ctl("kubeconfig --for " + team + ROOT).ok()))
                .in(team);
    }

    private String token() {
        return cluster.ctl("kubeconfig --for " + team + ROOT).ok().replaceFirst("(?s).*token: (\\S+).*", "$1");
    }

    private static HttpResponse<String> send(String token, String method, String path, String body) {
        return cluster.send(0, method, path, body, "Authorization", "Bearer " + token);
    }

    private void grant(String permission, String prefix) {
        cluster.ctl("role grant-permission " + team + " " + permission + " --prefix " + prefix + ROOT)
                .ok();
    }

    @Test
    void nothingIsAllowedWithoutALoginOrARole() {
        Kubectl user = user();
        assertThat(cluster.send(0, "GET", "/api", "").statusCode()).isEqualTo(401);
        assertThat(send(token().replaceFirst("\\.e", ".f"), "GET", "/api", "").statusCode())
                .isEqualTo(401);
        assertThat(cluster.ctl("kubeconfig").failed()).contains("log in with --user NAME");

        assertThat(user.run("get pods").failed())
                .contains("pods is forbidden: User \"" + team
                        + "\" cannot list resource \"pods\" in API group \"\" in the namespace \"" + team);
        assertThat(user.run("get pods --as=root").failed()).contains("cannot impersonate resource \"users\"");
        assertThat(user.ok("auth whoami")).contains("[althing:" + team + " system:authenticated]");
    }

    @Test
    void aRoleOfTheClusterGrantsANamespace() {
        Kubectl user = user();
        grant("readwrite", "kubernetes/" + team + "/configmaps/");

        user.ok("create configmap a");
        assertThat(user.run("auth can-i get secrets").out().strip()).isEqualTo("no");
        assertThat(user.run("get configmaps --all-namespaces").failed()).contains("at the cluster scope");
        assertThat(user.ok("auth can-i --list"))
                .containsPattern("configmaps .*\\[get list watch create")
                .doesNotContain("secrets");
        assertThat(admin.ok("auth can-i delete configmap/a --as=" + team)).isEqualTo("yes");
    }

    @Test
    void anAdministratorOfANamespaceGrantsOnlyWhatItHolds() {
        Kubectl user = user();
        admin.ok("create rolebinding team --clusterrole=admin --group=althing:" + team);

        user.ok("create role reader --verb=get --resource=secrets");
        user.ok("create rolebinding reader --role=reader --user=other");
        assertThat(user.run("create role wide --verb=* --resource=secrets").failed())
                .contains("attempting to grant RBAC permissions not currently held");
        assertThat(user.run("patch role reader --type=json -p "
                                + "[{\"op\":\"add\",\"path\":\"/rules/0/resources/-\",\"value\":\"nodes\"}]")
                        .failed())
                .contains("not currently held");
        assertThat(user.run("create rolebinding wide --clusterrole=cluster-admin --user=" + team)
                        .failed())
                .contains("not currently held");
        assertThat(cluster.ctl("audit" + ROOT).ok()).containsPattern(team + " .*reader");
    }

    @Test
    void neitherARestoreNorAnApplyEvadesTheChecks() {
        admin.ok("create rolebinding team --clusterrole=admin --user=" + team);
        String revision = admin.ok("create rolebinding wide --clusterrole=cluster-admin --user=" + team
                + " -o jsonpath={.metadata.resourceVersion}");
        admin.ok("delete rolebinding wide");
        String restore = "/apis/rbac.authorization.k8s.io/v1/namespaces/" + team + "/rolebindings/wide/restore";
        assertThat(send(token(), "POST", restore, "{\"revision\":" + revision + "}")
                        .body())
                .contains("not currently held");

        admin.ok("create role patcher --verb=patch --resource=configmaps");
        admin.ok("create rolebinding patcher --role=patcher --user=other");
        assertThat(admin.input("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}".replaceAll("(\\w+)", "\"$1\""))
                        .run("apply --server-side --as=other -f -")
                        .failed())
                .contains("cannot create resource");
    }

    @Test
    void aRestoreShowsNoSecretToAUserWhoMayOnlyUpdateIt() {
        admin.ok("create role writer --verb=update --resource=secrets");
        admin.ok("create rolebinding writer --role=writer --user=" + team);
        String revision =
                admin.ok("create secret generic s --from-literal=a=b -o jsonpath={.metadata.resourceVersion}");
        String restore = "/api/v1/namespaces/" + team + "/secrets/s/restore";
        assertThat(send(token(), "POST", restore, "{\"revision\":" + revision + "}")
                        .body())
                .contains("cannot get resource");
    }

    @Test
    void theTokenOfAServiceAccountHasOnlyItsOwnRightsAndEndsWithIt() {
        admin.ok("create serviceaccount app");
        admin.ok("create rolebinding app --clusterrole=view --serviceaccount=" + team + ":app");
        String token = admin.ok("create token app");

        assertThat(send(token, "GET", maps, "").statusCode()).isEqualTo(200);
        assertThat(send(token, "GET", maps.replace("configmaps", "secrets"), "").statusCode())
                .isEqualTo(403);
        assertThat(send(admin.ok("create token app --audience=vault"), "GET", maps, "")
                        .statusCode())
                .isEqualTo(401);
        assertThat(send(
                                "root:secret",
                                "POST",
                                "/apis/authentication.k8s.io/v1/tokenreviews",
                                "{\"spec\":{\"token\":\"" + token + "\"}}")
                        .body())
                .contains("\"authenticated\":true", "system:serviceaccount:" + team + ":app");

        admin.ok("delete serviceaccount app");
        admin.ok("create serviceaccount app");
        assertThat(send(token, "GET", maps, "").body()).contains("its ServiceAccount was deleted");
    }

    @Test
    void noBindingOpensTheLocksOfTheCluster() {
        admin.ok("create clusterrolebinding " + team + " --clusterrole=cluster-admin --user=" + team);
        Kubectl user = user();
        try (Althing althing =
                cluster.members().connect(AlthingOptions.defaults().login("root", "secret"))) {
            althing.locks().lock(team + "/a").acquire().await();
            assertThat(user.ok("get locks -o name")).isEmpty();
            assertThat(user.ok("get locks -o name --as=root")).isEmpty();
            grant("read", team + "/");
            assertThat(user.ok("get locks -o name")).isEqualTo("lock.althing.io/" + team + ":a");
        }
    }

    @Test
    void aWatchEndsWhenItsUserLosesTheRight() {
        admin.ok("create rolebinding team --clusterrole=view --user=" + team);
        try (Stream<String> lines = cluster.lines(
                0, maps + "?watch=1&fieldSelector=metadata.name=later", "Authorization", "Bearer " + token())) {
            admin.ok("delete rolebinding team");
            admin.ok("create configmap later");

            assertThat(lines).singleElement().asString().contains("\"type\":\"ERROR\"", "\"code\":403");
        }
    }

    @Test
    void theLimitsOfAUserApply() {
        grant("read", "kubernetes/");
        cluster.ctl("limit set user " + team + " --watches 1" + ROOT).ok();
        String token = token();
        try (var _ = cluster.lines(
                0, maps + "?watch=1&fieldSelector=metadata.name=later", "Authorization", "Bearer " + token)) {
            HttpResponse<String> second = send(token, "GET", maps + "?watch=1&timeoutSeconds=1", "");

            assertThat(second.statusCode()).isEqualTo(429);
            assertThat(second.headers().firstValue("Retry-After")).contains("1");
        }
    }

    @Test
    void aTokenIsValidAtEachMemberAndAfterARestartUntilItsUserIsDeleted() {
        grant("read", "kubernetes/");
        String[] login = {"Authorization", "Bearer " + token()};
        assertThat(root.ok("get namespace " + team + " --context=althing-m1")).contains("Active");
        try (Stream<String> lines = cluster.lines(1, maps + "?watch=1&fieldSelector=metadata.name=later", login)) {
            cluster.members().stop(1);
            assertThat(lines)
                    .as("a watch ends in the regular way before a stop")
                    .isEmpty();
        }
        cluster.members().restart(1);
        cluster.members().leader();
        Polling.await(
                "a list",
                Duration.ofSeconds(60),
                () -> cluster.send(1, "GET", maps, "", login).statusCode() == 200);

        cluster.ctl("user delete " + team + " --yes" + ROOT).ok();
        assertThat(cluster.send(1, "GET", maps, "", login).statusCode()).isIn(401, 403);
    }

    @Test
    void aCompactionOfEtcdsKeysDoesNotExpireContinuations() {
        admin.ok("create configmap a");
        admin.ok("create configmap b");
        JsonNode page = ObjectJson.parse(
                send("root:secret", "GET", maps + "?limit=1", "").body().getBytes(UTF_8));
        admin.ok("create configmap c");
        String revision = admin.ok("create configmap d -o jsonpath={.metadata.resourceVersion}");
        cluster.ctl("compact " + revision + " --yes" + ROOT).ok();

        assertThat(admin.ok("get --raw " + maps + "?limit=5&continue="
                        + page.at("/metadata/continue").asText()))
                .contains("\"name\":\"b\"")
                .doesNotContain("\"name\":\"c\"");
    }
}
