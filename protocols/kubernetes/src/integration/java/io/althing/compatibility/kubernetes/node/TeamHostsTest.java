package io.althing.compatibility.kubernetes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.agent.node.runtime.ProcessRuntime;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Two teams whose pods run on one node.
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class TeamHostsTest {
    private static void create(NodeCluster cluster, String path, String yaml) {
        var response = cluster.api.send(
                0,
                "POST",
                path,
                NodeCluster.yaml(yaml).toString(),
                "Authorization",
                "Bearer root:secret",
                "Content-Type",
                "application/json");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    }

    private static String get(NodeCluster cluster, String user, String path) {
        return cluster.api
                .send(0, "GET", "/api/v1/" + path, "", "Authorization", "Bearer " + user + ":secret")
                .body();
    }

    private static String hostsIn(NodeCluster cluster, String namespace, String awaitedNames) {
        create(cluster, "/api/v1/namespaces/" + namespace + "/pods", """
                metadata: {name: reader}
                spec:
                  nodeName: a
                  containers: [{name: a, image: none, command: [sh, -c,
                    'for name in $NAMES; do until grep -q $name /etc/hosts; do sleep 0.1; done; done;
                    cat /etc/hosts; echo END; sleep 600']}]
                """.replace("$NAMES", awaitedNames));
        String log = "namespaces/" + namespace + "/pods/reader/log";
        Polling.await(
                "the hosts", NodeCluster.LIMIT, () -> get(cluster, "root", log).contains("END"));
        return get(cluster, "root", log);
    }

    @Test
    void aPodResolvesNoServiceOfAnotherTeam(@TempDir Path folder) throws IOException {
        assumeTrue(
                new ProcessRuntime(folder.resolve("test"), "")
                        .obstacleToViews(folder.resolve("view"))
                        .isEmpty(),
                "this machine allows no user namespaces");
        try (var cluster = new NodeCluster(folder, 1, "--bcrypt-cost=4")) {
            Stream.of(
                            "team add shop",
                            "team add bank",
                            "user add sam:secret",
                            "user grant-role sam shop:admin",
                            "user add node-a:secret",
                            "user add root:secret",
                            "user grant-role root root",
                            "auth enable")
                    .forEach(each -> cluster.api.ctl(each).ok());
            create(cluster, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                    metadata: {name: nodes}
                    roleRef: {kind: ClusterRole, name: 'system:node'}
                    subjects: [{kind: User, name: node-a}]
                    """);
            for (String namespace : List.of("bank", "default", "shop")) {
                String path = "/api/v1/namespaces/" + namespace + "/services";
                create(cluster, path, "{metadata: {name: web}, spec: {ports: [{port: 8080}]}}");
                create(cluster, path, """
                        metadata: {name: link}
                        spec: {type: ExternalName, externalName: web.bank.svc.cluster.local}
                        """);
            }
            Path token = Files.writeString(folder.resolve("token"), "node-a:secret");
            cluster.startNode(
                    "a", "--enable-commands --privileged-namespaces shop --pod-ports 9480-9499 --token-file " + token);

            assertThat(hostsIn(cluster, "shop", "web.shop web.default link.default"))
                    .doesNotContain(".bank", "link.shop");
            assertThat(hostsIn(cluster, "default", "web.bank link.bank")).contains("web.bank", "link.bank");
            // A plain process could read the Secrets of all pods on its node.
            cluster.token = "root:secret";
            create(cluster, "/api/v1/namespaces/bank/pods", """
                    {metadata: {name: spy}, spec: {nodeName: a, containers: [{name: a, image: none, command: [id]}]}}
                    """);
            assertThat(cluster.await(
                                    "/api/v1/namespaces/bank/pods/spy",
                                    pod -> pod.toString().matches(".*(terminated|CreateContainerConfigError).*"))
                            .toString())
                    .contains("plain process", "--privileged-namespaces")
                    .doesNotContain("terminated");
            for (String list : List.of("services", "namespaces/shop/services", "namespaces")) {
                assertThat(get(cluster, "sam", list + "?althingTeams=true")).doesNotContain("\"bank\"");
            }
        }
    }
}
