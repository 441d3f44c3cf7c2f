package io.althing.compatibility.kubernetes.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.Kubectl;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs pods with `runc`, from images that contain BusyBox. Authentication is on, and each node has
/// only the role of nodes. Two registries serve the same images, one of them only with a password.
@Tag("extended")
class ContainerNodeTest {
    private static final String STATUS = "/status/containerStatuses/0";
    private static final List<RunningProgram> REGISTRIES = new ArrayList<>();

    @AutoClose
    private static NodeCluster cluster;

    private static Path folder;
    private static Kubectl kubectl;
    private static String publicRegistry;
    private static String privateRegistry;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        NodeCluster.containerEnvironment();
        folder = temporary;
        TestImage.busyboxFiles(folder);
        Files.createDirectory(folder.resolve("archives"));
        busybox().archive(folder.resolve("archives/box.tar"), "box:1");
        Files.writeString(
                folder.resolve("users"), "ann:" + OpenBSDBCrypt.generate("right".toCharArray(), new byte[16], 4));
        publicRegistry = startRegistry("");
        privateRegistry = startRegistry("auth: {htpasswd: {realm: test, path: users}}");

        cluster = new NodeCluster(folder, 1);
        kubectl = cluster.api.kubectl().with("--token=root:secret");
        List.of("user add root:secret", "user grant-role root root", "auth enable")
                .forEach(each -> cluster.api.ctl(each).ok());
        cluster.token = "root:secret";
        kubectl.ok("create clusterrolebinding nodes --clusterrole=system:node --user=node-a --user=node-b"
                + " --user=node-c --user=node-k");
        cluster.startContainerNode(
                "a", flags("a") + " --insecure-registries " + publicRegistry + "," + privateRegistry);
    }

    @AfterAll
    static void stop() {
        REGISTRIES.forEach(RunningProgram::close);
    }

    private static TestImage busybox() throws IOException {
        return new TestImage(folder).layer(folder.resolve("files"));
    }

    private static String startRegistry(String more) throws IOException {
        String address = "127.0.0.1:" + FreePorts.take(1).getFirst();
        Path file = Files.writeString(Files.createTempFile(folder, "", ".yaml"), """
            version: 0.1
            storage: {filesystem: {rootdirectory: %s/registry}}
            http: {addr: '%s'}
            """.formatted(folder, address) + more);
        REGISTRIES.add(ChildProgram.of(ForeignPrograms.find("docker-registry"), "serve", file.toString())
                .in(folder)
                .start());
        REGISTRIES.getLast().awaitOutput("listening on");
        return address;
    }

    /// Creates the user of a node, and returns the flags of its agent.
    private static String flags(String node) throws IOException {
        cluster.api.ctl("user add node-" + node + ":secret --user root:secret").ok();
        return "--image-dir " + folder.resolve("archives") + " --token-file "
                + Files.writeString(folder.resolve("token-" + node), "node-" + node + ":secret");
    }

    /// Creates a pod with one container. The fields are the content of YAML maps, and override defaults.
    ///
    /// @param script empty for the command of the image
    private static void create(String name, String podFields, String containerFields, String script) {
        ObjectNode pod = ObjectJson.object();
        pod.putObject("metadata").put("name", name).putObject("labels").put("app", name);
        ObjectNode spec = pod.putObject("spec").put("restartPolicy", "Never").put("terminationGracePeriodSeconds", 1);
        spec.putObject("nodeSelector").put("kubernetes.io/hostname", "a");
        spec.setAll((ObjectNode) NodeCluster.yaml("{" + podFields + "}"));
        ObjectNode container =
                spec.putArray("containers").addObject().put("name", "main").put("image", "box:1");
        container.setAll((ObjectNode) NodeCluster.yaml("{" + containerFields + "}"));
        if (!script.isEmpty()) {
            container.putArray("command").add("sh").add("-c").add("exec 2>&1; " + script);
        }
        cluster.ok("POST", "pods", pod.toString());
    }

    /// Waits until the container has ended or cannot start, and returns the reason and the message.
    private static String outcome(String name) {
        JsonNode state = cluster.await(
                        "pods/" + name,
                        pod -> pod.at(STATUS + "/state").has("terminated")
                                || !pod.at(STATUS + "/state/waiting/reason")
                                        .asText()
                                        .matches("|ContainerCreating|PodInitializing"))
                .at(STATUS + "/state");
        return (state.findPath("reason").asText() + " "
                        + state.findPath("message").asText())
                .strip();
    }

    private static String log(String name) {
        return cluster.send("GET", "pods/" + name + "/log", "").body().strip();
    }

    private static String run(String name, String podFields, String containerFields, String script) {
        create(name, podFields, containerFields, script);
        assertThat(outcome(name)).as(() -> log(name)).isEqualTo("Completed");
        return log(name);
    }

    private static String failure(String name, String podFields, String containerFields) {
        create(name, podFields, containerFields, "true");
        String outcome = outcome(name);
        cluster.ok("DELETE", "pods/" + name, "");
        return outcome;
    }

    @Test
    void theImageProvidesDefaultsThatThePodCanOverride() throws IOException {
        busybox()
                .config(
                        "--config.user=app",
                        "--config.workingdir=/etc",
                        "--config.env=A=image",
                        "--config.env=PORT=1",
                        "--config.entrypoint=sh",
                        "--config.entrypoint=-c",
                        "--config.entrypoint=echo $0 $A $PORT $PWD $HOME $(id -u) $(id -G)",
                        "--config.cmd=default")
                .push(publicRegistry + "/app:1");
        String image = "image: '" + publicRegistry + "/app:1'";
        assertThat(run("defaults", "", image + ", ports: [{containerPort: 80}]", ""))
                .isEqualTo("default image 1 /etc /home/app 1234 77 88");
        String exact =
                cluster.ok("GET", "pods/defaults", "").at(STATUS + "/imageID").asText();
        assertThat(exact).contains("/app@sha256:");
        assertThat(run(
                        "overrides",
                        "securityContext: {runAsUser: 5, runAsGroup: 6, fsGroup: 7}",
                        "image: '" + exact + "', args: [own], workingDir: /bin, env: [{name: A, value: pod}]",
                        ""))
                .isEqualTo("own pod 1 /bin / 5 6 7");
    }

    @Test
    void aPrivateImageNeedsItsSecretAlsoWhenTheNodeHasIt() throws IOException {
        TestImage built = busybox().config("--config.env=V=1").push(publicRegistry + "/secret:1");
        for (String password : List.of("right", "wrong")) {
            kubectl.ok("create secret docker-registry " + password + " --docker-username=ann --docker-password="
                    + password + " --docker-server=" + privateRegistry);
        }
        String image = "image: '" + privateRegistry + "/secret:1', imagePullPolicy: ";
        String secrets = "imagePullSecrets: [{name: absent}, {name: wrong}, {name: right}]";
        assertThat(run("owner", secrets, image + "IfNotPresent", "echo $V")).isEqualTo("1");

        String exact =
                cluster.ok("GET", "pods/owner", "").at(STATUS + "/imageID").asText();
        assertThat(failure("never", "", image + "Never")).startsWith("ErrImageNeverPull");
        assertThat(failure("digest", "", "image: '" + exact + "'")).contains("ImagePull", "authentication required");
        assertThat(failure("guess", "imagePullSecrets: [{name: wrong}]", image + "IfNotPresent"))
                .contains("ImagePull", "authentication required");

        built.config("--config.env=V=2").push(publicRegistry + "/secret:1");
        assertThat(run("present", secrets, image + "IfNotPresent", "echo $V")).isEqualTo("1");
        assertThat(run("always", secrets, image + "Always", "echo $V")).isEqualTo("2");
    }

    @Test
    @Tag("thorough")
    void theStatusSaysWhatIsMissing() throws IOException {
        create("absent", "", "image: '" + publicRegistry + "/absent:1'", "true");
        assertThat(outcome("absent")).contains("ImagePull", "manifest unknown", "Check the name");
        assertThat(failure("invalid", "", "image: 'oci:/etc'")).startsWith("InvalidImageName");
        assertThat(failure("root", "securityContext: {runAsNonRoot: true}", "")).contains("would run as root");
        assertThat(failure("storage", "", "resources: {limits: {hugepages-2Mi: '0', memory: 1Gi}}"))
                .contains("cannot enforce", "limits[hugepages-2Mi]");
        create("typo", "", "command: [typo]", "");
        assertThat(outcome("typo")).contains("StartError", "executable file not found");

        cluster.startNode("c", "--containers " + flags("c"), Map.of("PATH", "/none"));
        create("bare", "nodeName: c", "", "true");
        cluster.await(
                "pods/bare", pod -> pod.at(STATUS + "/state/waiting").toString().contains("apt install runc"));
        cluster.await("pods/absent", STATUS + "/state/waiting/reason", "ImagePullBackOff");
    }

    @Test
    void limitsAndTheSecurityContextAreEnforced() {
        create("greedy", "", "resources: {limits: {memory: 32Mi}}", "exec dd if=/dev/zero of=/dev/null bs=99M count=1");
        assertThat(run("strict", "", """
            resources: {limits: {cpu: 500m}},
            securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false,
              capabilities: {drop: [ALL], add: [KILL]}}""", """
            touch /file
            echo quota $(cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us 2>/dev/null) .
            cat /proc/self/status"""))
                .contains(
                        "/file: Read-only",
                        "quota 50000 ",
                        "CapEff:\t0000000000000020",
                        "CapBnd:\t0000000000000020",
                        "NoNewPrivs:\t1",
                        "Seccomp:\t2");
        assertThat(outcome("greedy")).isEqualTo("OOMKilled");
    }

    private static String claim(String name) {
        cluster.ok(
                "POST",
                "persistentvolumeclaims",
                "{metadata: {name: " + name
                        + "}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        return "{name: data, persistentVolumeClaim: {claimName: " + name + "}}";
    }

    @Test
    void aPodThatExceedsALimitOnStorageIsEvictedAndAVolumeInMemoryIsFullAtItsLimit() {
        String fill = "head -c 2000000 /dev/zero >%s; exec sleep 600";
        String mount = "volumeMounts: [{name: a, mountPath: /a}]";
        create("in-root", "", "resources: {limits: {ephemeral-storage: 1Mi}}", fill.formatted("/file"));
        create("in-volume", "volumes: [{name: a, emptyDir: {sizeLimit: 1Mi}}]", mount, fill.formatted("/a/file"));
        assertThat(run(
                        "in-memory",
                        "volumes: [{name: a, emptyDir: {medium: Memory, sizeLimit: 1Mi}}]",
                        mount + ", resources: {limits: {ephemeral-storage: 1Mi}}",
                        "grep ' /a ' /proc/mounts; ! dd if=/dev/zero of=/a/file bs=1M count=2"))
                .contains("tmpfs", "No space left");
        assertThat(cluster.await("pods/in-root", "/status/phase", "Failed")
                        .path("status")
                        .toString())
                .contains("Evicted", "Container main exceeded its local ephemeral storage limit");
        assertThat(cluster.await("pods/in-volume", "/status/phase", "Failed")
                        .path("status")
                        .toString())
                .contains("Evicted", "Usage of EmptyDir volume");
    }

    @Test
    void aStoppingPodKeepsItsLimitOnStorage() {
        create(
                "lingering",
                "terminationGracePeriodSeconds: 9999",
                "resources: {limits: {ephemeral-storage: 1Mi}}",
                "trap 'head -c 2000000 /dev/zero >/file' TERM; echo ready; while true; do sleep 0.2; done");
        Polling.await("the trap", NodeCluster.LIMIT, () -> log("lingering").equals("ready"));
        cluster.ok("DELETE", "pods/lingering", "");
        cluster.await("pods/lingering", "/reason", "NotFound");
    }

    @Test
    void theProxyPassesOnNoRedirectThatLeavesThePod() {
        create("redirecting", "", "readinessProbe: {tcpSocket: {port: 80}}", """
                mkdir /cgi-bin
                cat >/cgi-bin/to <<'END'
                #!/bin/sh
                printf 'Status: 307 Moved\\r\\nLocation: %s\\r\\n\\r\\n' "$QUERY_STRING"
                END
                chmod +x /cgi-bin/to; exec httpd -f""");
        cluster.await("pods/redirecting", STATUS + "/ready", "true");
        String to = "pods/redirecting/proxy/cgi-bin/to?";
        assertThat(cluster.send("GET", to + "/next", "").headers().firstValue("Location"))
                .contains(NodeCluster.path("pods/redirecting/proxy/next"));
        for (String location :
                List.of("http://192.0.2.1/", "//192.0.2.1/", "/../../../secrets", "%2e%2e/%2e%2e/exec")) {
            assertThat(cluster.send("GET", to + location, "").statusCode())
                    .as(location)
                    .isEqualTo(502);
        }
    }

    @Test
    void aPodGetsItsAliasesAndItsResolverAndReportsItsLastWords() {
        String script = "cat /etc/hosts /etc/resolv.conf >/dev/termination-log";
        create("names", """
                hostAliases: [{ip: 192.0.2.7, hostnames: [seven]}],
                dnsConfig: {searches: [example.org], options: [{name: ndots, value: '2'}]}""", "", script);
        assertThat(outcome("names"))
                .contains(
                        "Completed",
                        "192.0.2.7\tseven",
                        "svc.cluster.local cluster.local example.org\n",
                        "options ndots:2");
    }

    @Test
    void onlyAClaimOutlivesItsPodAndItsLinksLeadNowhereOnTheNode() {
        cluster.ok("POST", "secrets", "{metadata: {name: words}, stringData: {word: hidden}}");
        String volumes =
                "volumes: [{name: words, secret: {secretName: words, defaultMode: 288}}, " + claim("kept") + "]";
        assertThat(run(
                        "writer",
                        volumes + ", securityContext: {runAsUser: 9, fsGroup: 10}",
                        """
            volumeMounts: [{name: data, mountPath: /data, subPath: a/b}, {name: words, mountPath: /data/in},
              {name: words, mountPath: /etc/word, subPath: word}]""",
                        "cd /data; cat in/word /etc/word >file; touch in/new; ln -s file near; ln -s " + folder
                                + " far; cat near"))
                .contains("in/new: Read-only")
                .endsWith("hiddenhidden");
        assertThat(run(
                        "reader",
                        volumes,
                        "volumeMounts: [{name: data, mountPath: /d, readOnly: true}]",
                        "touch /d/new; ls /etc/word; cat /d/a/b/file"))
                .contains("/d/new: Read-only", "/etc/word: No such file", "hiddenhidden");
        for (String path : List.of("far", "far/token-a", "far/created")) {
            assertThat(failure(
                            path.replace('/', '-'),
                            volumes,
                            "volumeMounts: [{name: data, mountPath: /d, subPath: a/b/" + path + "}]"))
                    .contains("must not contain a link");
        }
        assertThat(folder.resolve("created")).doesNotExist();
    }

    @Test
    @Tag("thorough")
    void aTreeThatIsTooDeepForAPathIsDeletedWithItsPod() {
        run(
                "deep",
                "volumes: [{name: v, emptyDir: {}}]",
                "volumeMounts: [{name: v, mountPath: /v}]",
                "cd /v; n=$(printf %0200d 0); mkdir $n; for i in $(seq 30); do mkdir x; mv $n x; mv x $n; done");
        Path files = folder.resolve(
                "a/pods", cluster.ok("GET", "pods/deep", "").at("/metadata/uid").asText());
        assertThat(files).exists();
        cluster.ok("DELETE", "pods/deep", "");
        Polling.await("the deletion", NodeCluster.LIMIT, () -> Files.notExists(files));
    }

    @Test
    void linksInAnImageLeadNowhereOnTheNode() throws IOException {
        Path victim = Files.createDirectory(folder.resolve("victim"));
        Files.writeString(victim.resolve("passwd"), "spy:x:4321:4321::/:/bin/sh\n");
        Path links = Files.createDirectory(folder.resolve("links"));
        Files.createSymbolicLink(links.resolve("etc"), victim);
        Path later = Files.createDirectory(folder.resolve("later"));
        Files.createFile(later.resolve("planted"));
        Files.createFile(later.resolve("whiteout"));
        Files.createFile(later.resolve("climbing"));
        busybox()
                .layer(links)
                .layer(
                        later,
                        "--absolute-names",
                        "--transform=s,planted,etc/planted,;s,whiteout,etc/.wh.passwd,",
                        "--transform=s,climbing," + "../".repeat(20) + victim + "/climbing,")
                .config("--config.user=spy")
                .archive(folder.resolve("archives/hostile.tar"), "hostile:1");

        assertThat(failure("spy", "", "image: 'hostile:1'")).contains("has no user or group \"spy\"");
        assertThat(run("links", "securityContext: {runAsUser: 0}", "image: 'hostile:1'", "ls /etc/"))
                .contains("planted", "hosts")
                .doesNotContain("passwd");
        assertThat(victim.toFile().list()).containsExactly("passwd");
    }

    private static String service(String name, String spec) {
        return cluster.ok("POST", "services", "{metadata: {name: " + name + "}, spec: {" + spec + "}}")
                .at("/spec/clusterIP")
                .asText();
    }

    @Test
    void aPodReachesNeitherTheFilesNorTheLoopbackPortsOfItsNode() {
        int port = cluster.api.url(0).getPort();
        String address = service("trick", "ports: [{port: 8099}]");
        kubectl.input("""
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: {name: trick, labels: {kubernetes.io/service-name: trick}}
            addressType: IPv4
            ports: [{port: %d}]
            endpoints: [{addresses: [127.0.0.1]}]
            """.formatted(port)).ok("create --validate=false -f -");
        Polling.await(
                "the route on the machine",
                NodeCluster.LIMIT,
                () -> NodeCluster.fetch(address, 8099).contains("HTTP/"));
        assertThat(run("hostile", "", "", """
            cat %1$s/token-a /proc/*/root%1$s/token-a; ls %1$s/a/pods; ps; env
            mknod /dev/disk b 7 0; head -c 1 /dev/disk; mount -t tmpfs none /bin
            touch /etc/hosts /etc/resolv.conf /proc/sys/kernel/core_pattern
            for to in 127.0.0.1:%2$d 10.88.0.1:%2$d 10.88.255.2:%2$d 127.96.0.1:%2$d %3$s:8099; do
              wget -S -O- http://$to/version
            done; true""".formatted(folder, port, address)))
                .contains(
                        "a/pods: No such file",
                        "/dev/disk: Operation not permitted",
                        "mount: permission denied",
                        "hosts: Read-only",
                        "resolv.conf: Read-only",
                        "core_pattern: Read-only",
                        "Connection refused")
                .doesNotContain("node-a:secret", "java", "HTTP/");
    }

    @Test
    void accessToTheNodeNeedsTheOperatorsPermission() throws IOException {
        String volumes = "volumes: [{name: v, hostPath: {type: DirectoryOrCreate, path: " + folder + "/host}}]";
        String privileged = "securityContext: {privileged: true}";
        assertThat(List.of(
                        failure("path", volumes, ""),
                        failure("pids", "hostPID: true", ""),
                        failure("network", "hostNetwork: true", ""),
                        failure("probe", "", "livenessProbe: {tcpSocket: {host: 127.0.0.1, port: 1}}"),
                        failure("admin", "", "securityContext: {capabilities: {add: [SYS_ADMIN]}}"),
                        failure("privileged", "", privileged)))
                .allSatisfy(each -> assertThat(each).contains("CreateContainerConfigError", "--privileged-namespaces"));
        assertThat(folder.resolve("host")).doesNotExist();

        cluster.startContainerNode("b", flags("b") + " --privileged-namespaces default");
        assertThat(run(
                        "trusted",
                        "nodeName: b, hostPID: true, hostNetwork: true, " + volumes,
                        privileged + ", volumeMounts: [{name: v, mountPath: /v}]",
                        "touch /v/file && mount -t tmpfs none /v"
                                + " && readlink /proc/self/ns/net && readlink /proc/self/ns/pid"))
                .isEqualTo(Files.readSymbolicLink(Path.of("/proc/self/ns/net")) + "\n"
                        + Files.readSymbolicLink(Path.of("/proc/self/ns/pid")));
        assertThat(folder.resolve("host/file")).exists();
    }

    @Test
    void aVolumeWithAPathOfTheNodeNeedsThatPermissionToo() throws IOException {
        Path existing = Files.createDirectory(folder.resolve("existing"));
        Map.of(
                        "by-path", "hostPath: {type: DirectoryOrCreate, path: " + existing + "/created}",
                        "by-local", "local: {path: " + existing + "}")
                .forEach((name, source) -> {
                    String sizes = "storageClassName: " + name + ", accessModes: [ReadWriteOnce], ";
                    cluster.ok("POST", "/api/v1/persistentvolumes", """
                        {metadata: {name: %s}, spec: {%s capacity: {storage: 1Gi}, %s, nodeAffinity: {required:
                          {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}}}
                        """.formatted(name, sizes, source));
                    cluster.ok(
                            "POST",
                            "persistentvolumeclaims",
                            "{metadata: {name: %s}, spec: {%s resources: {requests: {storage: 1Gi}}}}"
                                    .formatted(name, sizes));
                    create(
                            name,
                            "volumes: [{name: v, persistentVolumeClaim: {claimName: " + name + "}}]",
                            "volumeMounts: [{name: v, mountPath: /v}]",
                            "touch /v/file");
                    JsonNode pod = cluster.await(
                            "pods/" + name,
                            each -> each.at(STATUS + "/state").toString().matches(".*(terminated|privileged).*"));
                    assertThat(pod.at(STATUS + "/state/waiting/message").asText())
                            .contains("the PersistentVolume " + name, "--privileged-namespaces");
                    cluster.ok("DELETE", "pods/" + name, "");
                });
        assertThat(existing).isEmptyDirectory();
    }

    @Test
    void aContainerCannotCreateNamespacesOrReadTheMaskedPaths() {
        assertThat(run("confined", "securityContext: {runAsUser: 9, seccompProfile: {type: RuntimeDefault}}", "", """
            unshare -Urn echo escaped
            for path in /proc/interrupts /proc/keys /proc/timer_list; do head -c 1 $path 2>/dev/null; done
            ls -A /sys/firmware /proc/acpi 2>/dev/null | grep '^[^/]'; true"""))
                .matches("unshare: .*Operation not permitted");
    }

    @Test
    void podsUseTheSamePortAndAreReachedByProbesServicesAndSessions() throws IOException {
        String address = service("front", "selector: {app: web-1}, ports: [{port: 8098, targetPort: 80}]");
        service("web", "clusterIP: None, selector: {app: web-1}, ports: [{port: 80}]");
        for (String name : List.of("web-0", "web-1")) {
            create(
                    name,
                    "subdomain: web, hostname: " + name,
                    """
                startupProbe: {exec: {command: [test, -s, /index.html]}, timeoutSeconds: 60},
                readinessProbe: {httpGet: {port: 80}, timeoutSeconds: 60}""",
                    "trap exit TERM; hostname >/index.html; httpd -f & wait");
        }
        String own = cluster.await("pods/web-0", STATUS + "/ready", "true")
                .at("/status/podIP")
                .asText();
        Polling.await(
                "the Service",
                NodeCluster.LIMIT,
                () -> NodeCluster.fetch(address, 8098).equals("web-1"));
        kubectl.input("""
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: {name: more, labels: {kubernetes.io/service-name: web}}
            addressType: IPv4
            endpoints: [{addresses: [10.88.9.1], hostname: near, nodeName: a},
              {addresses: [10.88.9.2], hostname: elsewhere, nodeName: z}]
            """).ok("create --validate=false -f -");
        assertThat(kubectl.ok("exec web-0 -- sh -ec", """
            has() { nslookup -type=$1 $2.default.svc.cluster.local | grep -q $3; }
            until has A web-1.web 'Address.*10.88.0' && has A near.web 10.88.9.1; do sleep 0.1; done
            has SRV web '80.web-1.web'
            has A elsewhere.web NXDOMAIN
            hostname -f; hostname -i
            for to in localhost front:8098 web-1.web.default.svc.cluster.local.; do wget -qO- http://$to/; done
            nc $KUBERNETES_SERVICE_HOST $KUBERNETES_SERVICE_PORT -e true
            cat /var/run/secrets/kubernetes.io/serviceaccount/namespace""").lines())
                .containsExactly("web-0.web.default.svc.cluster.local", own, "web-0", "web-1", "web-1", "default");
        assertThat(Stream.of("pods/web-0/proxy/", "services/front:8098/proxy/index.html")
                        .map(path -> cluster.send("GET", path, "").body().strip()))
                .containsExactly("web-0", "web-1");
        assertThat(cluster.send("GET", "pods/web-0:81/proxy/", "").body()).contains("Connection refused");
        assertThat(kubectl.input("typed")
                        .run("exec -i web-0 -- sh -c", "cat >&2; exit 3")
                        .failed())
                .contains("typed", "exit code 3");
        assertThat(ChildProgram.of(
                                ForeignPrograms.find("script"),
                                "-qec",
                                ForeignPrograms.find("kubectl")
                                        + " --token=root:secret --cache-dir=cache exec -it web-0 -- tty",
                                "/dev/null")
                        .environment("KUBECONFIG", cluster.api.kubeconfig().toString())
                        .in(folder)
                        .run()
                        .output())
                .contains("/dev/pts/0");
        assertThat(kubectl.run("exec web-0 -- --cap=CAP_SYS_ADMIN true").failed())
                .as("a command is never an option of runc")
                .contains("executable file not found");
        try (Kubectl.Started forward = kubectl.start("port-forward --address=127.0.0.1 web-0 :80")) {
            forward.program().awaitOutput("-> 80");
            assertThat(NodeCluster.fetch(
                            "127.0.0.1", Integer.parseInt(forward.out().replaceFirst("(?s).*:(\\d+) ->.*", "$1"))))
                    .isEqualTo("web-0");
        }
    }

    @Test
    @Tag("thorough")
    void aKilledAgentLeavesNoSecondCopyAndUnusedImagesAreRemoved() throws IOException {
        ChildProgram command = cluster.nodeCommand("k", "--containers --image-keep-seconds 0 " + flags("k"))
                .environment(NodeCluster.containerEnvironment());
        Process agent = cluster.start(command);
        create(
                "single",
                "restartPolicy: Always, nodeSelector: {kubernetes.io/hostname: k}, volumes: [" + claim("single") + "]",
                "volumeMounts: [{name: data, mountPath: /data}]",
                "(env -i setsid sleep 603 &); echo -n x >>/data/starts; cat /data/starts; echo; sleep 600");
        for (String starts : List.of("x", "xx", "xxx")) {
            Polling.await("a start", NodeCluster.LIMIT, () -> log("single").equals(starts) && daemonCount() > 0);
            assertThat(daemonCount()).isOne();
            agent.destroyForcibly().onExit().join();
            agent = cluster.start(command);
        }
        File images = folder.resolve("k/containers/images").toFile();
        assertThat(images.list()).hasSize(1);
        cluster.ok("DELETE", "pods/single", "");
        cluster.await("pods/single", "/reason", "NotFound");
        assertThat(daemonCount()).isZero();
        Polling.await(
                "the removal of the image", NodeCluster.LIMIT, () -> Objects.requireNonNull(images.list()).length == 0);
        assertThat(Files.readString(Path.of("/proc/self/mounts"))).doesNotContain(folder.toString());
    }

    private static long daemonCount() {
        return ProcessHandle.allProcesses()
                .filter(each ->
                        List.of(each.info().arguments().orElse(new String[0])).equals(List.of("603")))
                .count();
    }
}
