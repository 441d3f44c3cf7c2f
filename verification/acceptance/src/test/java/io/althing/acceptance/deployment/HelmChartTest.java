package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static io.althing.acceptance.deployment.Deployment.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.deployment.Deployment.Output;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Helm renders the chart, the server reads the arguments, and Kubernetes' API server judges the
/// objects.
class HelmChartTest {
    private static final String CHART = OPS.resolve("helm/althing").toString();
    private static final String CONTAINER = "spec.template.spec.containers.0";
    private static final String TLS = "tls.secretName=certificate";
    private static final String PEERS = ".althing-members.shop.svc";

    /// With all protocols, these values use each part of the templates.
    private static final String EVERYTHING = String.join(
            ",",
            "tls.peerSecretName=peers,tls.clientCertificates=true,metrics.enabled=true,antiAffinity=preferred",
            "backup.s3.url=s3://backups/shop,backup.s3.endpoint=https://s3.example.com,backup.s3.region=eu",
            "backup.s3.credentialsSecretName=s3,backup.interval=5s,backup.fullInterval=12h,backup.retention=30d",
            "restore.cluster=066d3a070bf89b39,restore.at=2026-11-21T13:00:00Z,clusterToken=restored",
            "external.domain=example.com,external.sourceRanges={10.0.0.0/8},external.annotations.team=a",
            "secrets={keys},image.pullSecrets={registry},storage.className=fast,serviceAccountName=backups",
            "priorityClassName=high,nodeSelector.disk=ssd,tolerations[0].operator=Exists,podLabels.team=a",
            "rootPasswordSecretName=root",
            "podAnnotations.team=a,settings.auto-compaction-retention=1h,updateStrategy=OnDelete");

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        processes.forEach(process -> ChildProgram.awaitExit(process.destroyForcibly()));
    }

    /// Runs helm or kubectl, with the configuration and the caches of this test only.
    private Output run(String program, String... arguments) throws IOException {
        return Output.of(ChildProgram.of(ForeignPrograms.find(program), "--namespace=shop")
                .arguments(arguments)
                .withoutEnvironment(_ -> true)
                .environment("HOME", folder.toString())
                .environment("KUBECONFIG", folder.resolve("kubeconfig").toString())
                .limit(Duration.ofMinutes(3)));
    }

    private Output template(String... values) throws IOException {
        return run("helm", "template", "althing", CHART, "--set=" + String.join(",", values));
    }

    private Output upgrade(String values) throws IOException {
        return run("helm", "upgrade", "althing", CHART, "--reuse-values", "--dry-run=server", "--set=" + values);
    }

    private static String forEachProtocol(String value) {
        return Deployment.protocols().stream()
                .map(name -> "protocols." + name + "." + value + "=true")
                .collect(Collectors.joining(","));
    }

    private static Object object(Output rendered, String kind, String name) {
        return Deployment.documents(rendered.ofSuccess()).stream()
                .filter(each -> kind.equals(at(each, "kind")) && name.equals(at(each, "metadata.name")))
                .findFirst()
                .orElseThrow();
    }

    /// The flags of `serve`, as the kubelet passes them to a pod.
    private static List<String> flags(Output rendered, String pod) {
        List<String> arguments = at(object(rendered, "StatefulSet", "althing"), CONTAINER + ".args");
        assertThat(arguments).startsWith("serve");
        return arguments.stream()
                .skip(1)
                .map(each -> each.replace("$(POD_NAME)", pod))
                .toList();
    }

    private static List<String> ports(Output rendered, String service) {
        return Deployment.<List<Map<String, Object>>>at(object(rendered, "Service", service), "spec.ports").stream()
                .map(port -> (port.get("port") + "/" + port.getOrDefault("protocol", "TCP")).toLowerCase(Locale.ROOT))
                .toList();
    }

    @Test
    void lintFindsNothing() throws IOException {
        String values = String.join(",", TLS, forEachProtocol("enabled"), EVERYTHING);
        assertThat(run("helm", "lint", "--strict", CHART, "--set=" + values).ofSuccess())
                .contains("0 chart(s) failed");
    }

    @Test
    void eachProtocolIsServedAndHasAnAddress() throws Exception {
        Output rendered = template(TLS, forEachProtocol("enabled"));
        for (int member = 0; member < 3; member++) {
            ServerConfig config = ServerConfig.of(flags(rendered, "althing-" + member));
            assertThat(Deployment.openPorts(config)).isEqualTo(Deployment.defaultPorts());
            assertThat(config.urls().advertisePeer()).containsExactly("https://althing-" + member + PEERS + ":2380");
            assertThat(config.urls().advertiseClient()).containsExactly("https://althing-" + member + PEERS + ":2379");
        }
        assertThat(ports(rendered, "althing")).containsAll(Deployment.defaultPorts());
        Map<String, String> addresses = at(object(rendered, "ConfigMap", "althing-addresses"), "data");
        for (String protocol : Deployment.protocols()) {
            assertThat(addresses.keySet()).anyMatch(key -> key.startsWith(protocol.toUpperCase(Locale.ROOT)));
        }
        assertThat(addresses.get("SEATA_GROUPLIST").split(";")).hasSize(3).contains("althing-2" + PEERS + ":8091");
    }

    @Test
    void aMemberThatWarmsUpHoldsBackTheUpgradeAndStaysReachableByItsOwnNames() throws Exception {
        Output rendered = template(TLS, EVERYTHING);
        Object members = object(rendered, "StatefulSet", "althing");
        assertThat(Deployment.<List<String>>at(members, CONTAINER + ".readinessProbe.exec.command"))
                .endsWith("readyz");
        assertThat(Deployment.<List<String>>at(members, CONTAINER + ".lifecycle.preStop.exec.command"))
                .startsWith("sleep");
        assertThat(Deployment.<String>at(members, "spec.updateStrategy.type")).isEqualTo("OnDelete");
        assertThat(Deployment.<String>at(members, "spec.podManagementPolicy")).isEqualTo("Parallel");
        for (String service : List.of("althing-members", "althing-1")) {
            assertThat(Deployment.<Boolean>at(object(rendered, "Service", service), "spec.publishNotReadyAddresses"))
                    .isTrue();
        }
        assertThat(Deployment.<Map<String, Object>>at(object(rendered, "Service", "althing"), "spec"))
                .doesNotContainKey("publishNotReadyAddresses");
    }

    @Test
    void aProtocolThatIsOffHasNoPort() throws Exception {
        Output rendered = template("tls.enabled=false,protocols.nacos.enabled=true");
        assertThat(Deployment.openPorts(ServerConfig.of(flags(rendered, "althing-0"))))
                .containsExactly("8848/tcp", "9848/tcp");
        assertThat(ports(rendered, "althing")).containsExactly("2379/tcp", "8848/tcp", "9848/tcp");
    }

    @Test
    void allValuesReachTheMembers() throws Exception {
        // Helm reads the numbers of a file in another way than those of --set.
        Path file = Files.writeString(folder.resolve("values.yaml"), "settings: {quota-backend-bytes: 8589934592}");
        String values = String.join(",", TLS, forEachProtocol("enabled"), forEachProtocol("requireTls"), EVERYTHING);
        Output rendered = run("helm", "template", "althing", CHART, "--values=" + file, "--set=" + values);

        ServerConfig config = ServerConfig.of(flags(rendered, "althing-1"));

        assertThat(config.storage().quota().bytesMax()).isEqualTo(8L << 30);
        assertThat(config.tls().isCertificateLogin()).isTrue();
        assertThat(config.backup().location().bucket()).isEqualTo("backups");
        assertThat(config.urls().advertiseClient()).containsExactly("https://althing-1.example.com:2379");
        assertThat(Deployment.listenUrls(config))
                .filteredOn(url -> !url.isEncrypted())
                .extracting(ListenUrl::toString)
                .isEmpty();
        assertThat(ports(rendered, "althing-1")).contains("8848/tcp").doesNotContain("8600/udp");
    }

    @Test
    void onlyAnInstallationCreatesAClusterAndScalingRestartsNoPod() throws IOException {
        Output installed = template(TLS);
        Output scaled = run("helm", "template", "althing", CHART, "--is-upgrade", "--set=members=5," + TLS);

        assertThat(installed.ofSuccess()).containsOnlyOnce("--create-cluster").doesNotContain("ServiceMonitor");
        for (Output other : List.of(scaled, template(TLS, "clusterState=existing"), template(TLS, EVERYTHING))) {
            assertThat(other.ofSuccess()).doesNotContain("--create-cluster");
        }
        Object pod = at(object(installed, "StatefulSet", "althing"), "spec.template");
        assertThat(Deployment.<Object>at(object(scaled, "StatefulSet", "althing"), "spec.template"))
                .isEqualTo(pod);
        assertThat(Deployment.<String>at(object(scaled, "ConfigMap", "althing-members"), "data.peers")
                        .lines())
                .hasSize(5)
                .endsWith("https://althing-4" + PEERS + ":2380");
    }

    @Test
    void theAlertsSelectTheJobOfTheServiceMonitor() throws IOException {
        Output rendered = template(
                TLS,
                "metrics.enabled=true,metrics.serviceMonitor.enabled=true",
                "metrics.serviceMonitor.labels.team=a,metrics.serviceMonitor.loginSecretName=login");
        Object monitor = object(rendered, "ServiceMonitor", "althing");
        Object service = object(rendered, "Service", "althing-members");

        assertThat(Deployment.<Map<String, String>>at(service, "metadata.labels"))
                .containsAllEntriesOf(at(monitor, "spec.selector.matchLabels"));
        assertThat(Deployment.<List<Map<String, Object>>>at(service, "spec.ports"))
                .anyMatch(port -> port.get("name").equals(at(monitor, "spec.endpoints.0.port")));
        assertThat(Deployment.<String>at(monitor, "metadata.labels.team")).isEqualTo("a");
        String job = at(monitor, "spec.endpoints.0.relabelings.0.replacement");
        List<Map<String, List<Map<String, String>>>> groups =
                at(object(rendered, "PrometheusRule", "althing"), "spec.groups");
        assertThat(groups.stream().flatMap(group -> group.get("rules").stream()).map(rule -> rule.get("expr")))
                .hasSize(Files.readString(OPS.resolve("prometheus/alerts.yml")).split("- alert:").length - 1)
                .allMatch(expression -> expression.contains("job=\"" + job + "\"") && !expression.contains("job=~"));
    }

    @Test
    void unknownValuesAreRefused() throws IOException {
        assertThat(template(TLS, "replicas=3,members=8,protocols.memcached.enabled=true,protocols.nacos.enable=true")
                        .ofFailure())
                .contains("replicas", "members", "memcached", "enable");
    }

    @Test
    void contradictionsAreRefusedWithTheNextStep() throws IOException {
        assertThat(template("members=3").ofFailure()).contains("tls.secretName is missing", "*" + PEERS);
        assertThat(template(
                                "tls.enabled=false,tls.clientCertificates=true,protocols.dns.requireTls=true",
                                "protocols.seata.enabled=true,protocols.seata.requireTls=true,backup.retention=1d",
                                "backup.s3.endpoint=http://s3,restore.cluster=066d3a070bf89b39,external.domain=a.b",
                                "settings.root-password=a",
                                "resources.limits.memory=512Mi,settings.name=a,settings.apollo-environment=prod")
                        .ofFailure())
                .contains(
                        "tls.clientCertificates has no effect",
                        "set protocols.dns.enabled=true",
                        "protocols.seata.requireTls needs a certificate",
                        "no backups are made",
                        "backup.s3.url is missing",
                        "backup.s3.endpoint is not https",
                        "restore needs the place of the backups",
                        "a clusterToken that was not used before",
                        "external.sourceRanges is missing",
                        "give at least 1Gi",
                        "set rootPasswordSecretName",
                        "settings.name is a flag that the chart sets",
                        "settings.apollo-environment is for a protocol that is off");
    }

    /// The API server keeps its state in a member that the chart has configured.
    @Test
    @Tag("thorough")
    void anApiServerAcceptsTheObjectsAndHelmRefusesAHarmfulUpgrade() throws Exception {
        Stream.of("kube-apiserver", "kubectl", "openssl").forEach(ForeignPrograms::find);
        String all = TLS + "," + forEachProtocol("enabled");
        Output alone = template(all, "members=1,tls.clientCertificates=true,backup.claimName=backups");
        Output.of(ChildProgram.of(OPS + "/make-certificates", folder + "/tls", "*" + PEERS))
                .ofSuccess();
        startApiServer(startMember(flags(alone, "althing-0")));
        Path objects = Files.writeString(
                folder.resolve("objects.yaml"), template(all, EVERYTHING).ofSuccess());

        // The namespace warns of pods that break the strictest of the Pod Security Standards.
        assertThat(run("kubectl", "create", "--dry-run=server", "--warnings-as-errors", "--filename=" + objects)
                        .ofSuccess())
                .contains("statefulset.apps/althing created (server dry run)", "service/althing-2 created");

        assertThat(run("helm", "install", "althing", CHART, "--set=" + all).ofSuccess())
                .contains("ROCKETMQ_ENDPOINTS: althing.shop.svc:8081", "No backups are made");
        assertThat(upgrade("members=1").ofFailure()).contains("must be a majority", "members=2");
        assertThat(upgrade("members=2,image.tag=next").ofFailure()).contains("changes nothing else");
        assertThat(upgrade("members=2").ofFailure()).contains("althing-0 is not ready");
        assertThat(upgrade("members=7," + EVERYTHING).ofFailure()).contains("second cluster");
        // The number of pods does not change the number of members.
        run("kubectl", "scale", "statefulset/althing", "--replicas=1").ofSuccess();
        assertThat(upgrade("members=1").ofFailure()).contains("a majority of the 3");
        run("kubectl", "scale", "statefulset/althing", "--replicas=7").ofSuccess();
        // No pod has run here, so an upgrade must still create the cluster.
        assertThat(upgrade("image.tag=next").ofSuccess()).contains("--create-cluster");
        assertThat(folder.resolve("var/backups/althing")).isNotEmptyDirectory();
    }

    /// Starts a member with a pod's flags, in which only ports and folders are replaced.
    ///
    /// @return its client port
    private int startMember(List<String> flags) throws IOException {
        Map<String, Integer> ports = new HashMap<>();
        List<Integer> free = FreePorts.take(flags.size());
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost althing-0" + PEERS + "\n");
        List<String> command = ServerProgram.ofProperty()
                .forShortRuns()
                .javaCommand(List.of("-Xmx256m", "-Djdk.net.hosts.file=" + hosts));
        command.add("serve");
        for (String flag : flags) {
            command.add(Pattern.compile("(?<=:)\\d{4}\\b")
                    .matcher(flag)
                    .replaceAll(port -> "" + ports.computeIfAbsent(port.group(), _ -> free.get(ports.size())))
                    .replace("0.0.0.0", "127.0.0.1")
                    .replaceFirst("=/tls/\\w+", "=/tls/member")
                    .replace("=/", "=" + folder + "/"));
        }
        Files.writeString(
                Files.createDirectory(folder.resolve("members")).resolve("peers"),
                "https://althing-0" + PEERS + ":" + ports.get("2380"));
        start("member", command);
        ChildProgram.of(command)
                .arguments("--create-cluster")
                .limit(Duration.ofMinutes(3))
                .run()
                .orThrow();
        return ports.get("2379");
    }

    private void startApiServer(int storePort) throws IOException {
        int port = FreePorts.take(1).getFirst();
        String token = UUID.randomUUID().toString();
        Path tls = folder.resolve("tls/member");
        Path tokens = Files.writeString(folder.resolve("tokens"), token + ",admin,1,system:masters\n");
        Files.writeString(folder.resolve("kubeconfig"), """
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s/ca.crt"}}]
            users: [{name: test, user: {token: "%s"}}]
            """.formatted(port, tls, token));
        awaitLog("member", "ready to serve client requests");
        start(
                "api-server",
                List.of(
                        ForeignPrograms.find("kube-apiserver").toString(),
                        "--etcd-servers=https://127.0.0.1:" + storePort,
                        "--etcd-cafile=" + tls + "/ca.crt",
                        "--etcd-certfile=" + tls + "/tls.crt",
                        "--etcd-keyfile=" + tls + "/tls.key",
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--endpoint-reconciler-type=none",
                        "--secure-port=" + port,
                        "--tls-cert-file=" + tls + "/tls.crt",
                        "--tls-private-key-file=" + tls + "/tls.key",
                        "--token-auth-file=" + tokens,
                        "--service-account-issuer=https://localhost",
                        "--service-account-key-file=" + tls + "/tls.crt",
                        "--service-account-signing-key-file=" + tls + "/tls.key",
                        "--service-cluster-ip-range=10.96.0.0/24"));
        Path namespace = Files.writeString(folder.resolve("namespace.yaml"), """
            apiVersion: v1
            kind: Namespace
            metadata: {name: shop, labels: {pod-security.kubernetes.io/warn: restricted}}
            """);
        awaitLog("api-server", "Serving securely");
        await("api-server", () -> run("kubectl", "get", "--raw=/readyz").exitCode() == 0);
        run("kubectl", "create", "--validate=false", "--filename=" + namespace).ofSuccess();
    }

    private void start(String name, List<String> command) throws IOException {
        processes.add(ChildProgram.of(command)
                .logTo(folder.resolve(name + ".log"))
                .start()
                .process());
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private void awaitLog(String name, String text) throws IOException {
        await(name, () -> Files.readString(folder.resolve(name + ".log")).contains(text));
    }

    /// Fails with the log of the process that was started last.
    private void await(String name, Condition isReady) throws IOException {
        Process process = processes.getLast();
        boolean isInTime = Polling.isTrueWithin(Duration.ofMinutes(3), Duration.ofMillis(500), () -> {
            try {
                return !process.isAlive() || isReady.holds();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(isInTime && process.isAlive())
                .as(Files.readString(folder.resolve(name + ".log")))
                .isTrue();
    }
}
