package io.althing.agent.node.pod;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.runtime.ProcessRuntime;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs pods with real processes, and without a cluster.
final class TestPods implements AutoCloseable, ClusterAccess {
    final List<NodeEvent> events = new CopyOnWriteArrayList<>();

    /// The ConfigMaps and Secrets by their names.
    final Map<String, ObjectNode> objects = new ConcurrentHashMap<>();

    final List<ObjectNode> networkPolicies = new CopyOnWriteArrayList<>();
    final Set<String> ignoredProtections = ConcurrentHashMap.newKeySet();

    volatile boolean isClusterAway;
    volatile boolean belongsToTeam;
    boolean runsCommands = true;

    private final Path folder;
    private final PortPool ports = new PortPool(9_700, 9_799);
    private final List<PodWorker> workers = new ArrayList<>();

    TestPods(Path folder) {
        this.folder = folder;
    }

    static ObjectNode yaml(String text) {
        return (ObjectNode) RequestBodies.yaml(text.getBytes(StandardCharsets.UTF_8), _ -> {});
    }

    PodWorker start(String spec) throws IOException {
        return start("uid" + workers.size(), spec);
    }

    PodWorker start(String uid, String spec) throws IOException {
        ObjectNode pod = ApiResource.PODS.newObject("shop", "web").set("spec", yaml(spec));
        Metadata.of(pod).put("uid", uid).putObject("labels").put("app", "web");
        pod.withObjectProperty("spec").putIfAbsent("automountServiceAccountToken", BooleanNode.FALSE);
        var host = new PodHost(
                runsCommands,
                InetAddress.ofLiteral("127.0.0.1"),
                yaml("cpu: '4'"),
                new ProcessRuntime(folder.resolve("processes"), "/usr/bin:/bin"),
                ports,
                this::find,
                this,
                () -> List.of(yaml("{metadata: {namespace: shop, name: my-db},"
                        + " spec: {clusterIP: 127.96.0.9, ports: [{port: 5432}]}}")),
                () -> networkPolicies,
                ignoredProtections,
                Set.of(),
                event -> {
                    if (!event.reason().equals("NoPodNamespaces")) {
                        events.add(event);
                    }
                },
                (_, _, _) -> {},
                Duration.ofMillis(100),
                Duration.ofMillis(50));
        var worker = new PodWorker(host, pod, folder.resolve(uid));
        workers.add(worker);
        worker.start();
        return worker;
    }

    private Optional<ObjectNode> find(ApiResource type, String namespace, String name) throws IOException {
        if (isClusterAway) {
            throw new IOException("no member serves " + type.key(namespace, name));
        }
        return Optional.ofNullable(objects.get(name));
    }

    @Override
    public void learnTeamOf(String namespace) {}

    @Override
    public boolean belongsToTeam(String namespace) {
        return belongsToTeam;
    }

    @Override
    public void confine(JsonNode pod, InetAddress address) {}

    @Override
    public String obstacleToViews() {
        return "this is a test";
    }

    @Override
    public Path hostsOf(JsonNode pod, InetAddress address) throws IOException {
        throw new IOException("there are no views");
    }

    @Override
    public void release(JsonNode pod) {}

    @Override
    public InetSocketAddress apiAddress() {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 443);
    }

    @Override
    public String apiCertificate() {
        return "certificate";
    }

    @Override
    public String token(JsonNode pod, String audience, long lifeSeconds) {
        return "token for " + audience;
    }

    @Override
    public ClaimedFolder folderOf(String namespace, String claim, @Nullable Integer group) throws IOException {
        throw new IOException("there are no claims");
    }

    static JsonNode status(PodWorker pod) {
        return pod.status(pod.pod());
    }

    /// @param pointer into the status
    static void await(PodWorker pod, String pointer, String value) {
        await(pod, () -> status(pod).at(pointer).asText().equals(value));
    }

    static void await(PodWorker pod, BooleanSupplier condition) {
        boolean isMet = false;
        for (int i = 0; i < 3_000 && !isMet; i++) {
            isMet = pod.await(condition, Duration.ofMillis(20));
        }
        assertThat(isMet).as(() -> status(pod).toPrettyString()).isTrue();
    }

    static String log(PodWorker pod, String container, boolean isPrevious) {
        var out = new ByteArrayOutputStream();
        try {
            pod.log(new LogRequest("", container, false, isPrevious, false, 0, Long.MAX_VALUE, Long.MAX_VALUE))
                    .sendTo(out);
            return out.toString(StandardCharsets.UTF_8);
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    List<String> eventTexts() {
        return events.stream()
                .map(each -> each.reason() + ": " + each.message())
                .toList();
    }

    @Override
    public void close() {
        workers.forEach(each -> each.stop(0));
        workers.forEach(each -> await(each, each::hasEnded));
    }
}
