package io.althing.bench.migration;

import com.google.common.collect.Maps;
import io.althing.bench.client.LeanHttpClient;
import io.althing.bench.load.HttpTraffic;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.FreePorts;
import io.althing.testkit.Relay;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrationRun;
import io.althing.testkit.peer.KeyValueServers;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import javax.net.ssl.SSLContext;

/// Moves a running kube-apiserver from etcd to the cluster and back. The API server is never
/// restarted: it reaches its store through a proxy, as it would through a load balancer. One client
/// writes ConfigMaps all the time, and an informer watches them.
final class KubernetesCrossing {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int OBJECTS_OF_STAGE = 21;
    private static final int WRITES_OF_STAGE = 100;

    private final Path program;
    private final Path folder;
    private final Consumer<String> out;
    private final int port = FreePorts.take(1).getFirst();

    private final SSLContext tls = LeanHttpClient.trustingAll();

    /// The values of the ConfigMaps, according to the acknowledged writes.
    private final Map<String, String> acknowledged = new TreeMap<>();

    private int stage;
    private int writes;
    private long newestVersion;

    /// The operator's part of a stage.
    private interface Step {
        void run() throws IOException;
    }

    KubernetesCrossing(Path program, Path folder, Consumer<String> out) throws IOException {
        this.program = program;
        this.folder = folder;
        this.out = out;
    }

    /// Runs the proof.
    ///
    /// @throws IOException if a client of the API server has seen something wrong
    void run() throws IOException {
        try (PeerServers etcd = new KeyValueServers(1).etcd(folder.resolve("etcd"), PeerServers.installed("etcd"));
                TestCluster cluster = MigrationProof.cluster(folder, "etcd");
                var proxy = new Relay(URI.create("http://" + etcd.endpoints().getFirst()));
                RunningProgram server = PeerSystems.kubeApiServer(proxy.endpoint(), port, folder)
                        .logTo(folder.resolve("kube-apiserver.log"))
                        .start()) {
            Polling.await(
                    "kube-apiserver is ready",
                    LIMIT,
                    () -> !server.process().isAlive() || succeeds("/readyz") && succeeds(HttpTraffic.NAMESPACE));
            String source = "http://" + etcd.endpoints().getFirst();
            MigrationRun.Command follower = ctl(cluster, "follow", "etcd", "--from", source);
            try (var informer = new ConfigMapInformer(this::connect)) {
                stage("on etcd", informer, () -> awaitOutput(follower, "phase: following"));
                stage("switched to the cluster", informer, () -> {
                    MigrationRun.Command command = ctl(cluster, "switch", "--when-idle", "500");
                    awaitOutput(command, "stop its writers now");
                    proxy.cut();
                    MigrationRun.output(command, 0);
                    proxy.moveTo(cluster.endpoint(0));
                    proxy.restore();
                });
                stage("rolled back to etcd", informer, () -> {
                    MigrationRun.output(ctl(cluster, "rollback"), 0);
                    proxy.moveTo(URI.create(source));
                });
                out.accept("verify: "
                        + MigrationRun.output(ctl(cluster, "verify", "etcd"), 0).strip());
            } finally {
                follower.kill();
            }
        }
    }

    private MigrationRun.Command ctl(TestCluster cluster, String... words) throws IOException {
        return MigrationProof.start(program, cluster, folder, MigrationProof.SMALL_HEAP, List.of(words));
    }

    private static void awaitOutput(MigrationRun.Command command, String text) throws IOException {
        Polling.isTrueWithin(
                LIMIT,
                Duration.ofMillis(10),
                () -> command.exitCode() >= 0 || command.output().contains(text));
        if (!command.output().contains(text)) {
            throw new IOException("ctl has not printed '" + text + "': " + command.output());
        }
    }

    private LeanHttpClient connect() throws IOException {
        return new LeanHttpClient(port, tls, HttpTraffic.KUBERNETES_TOKEN);
    }

    private String call(String method, String path, String body) throws IOException {
        try (LeanHttpClient client = connect()) {
            return client.call(method, path, body);
        }
    }

    private boolean succeeds(String path) {
        return ConfigurationSystem.succeeds(() -> !call("GET", path, "").isEmpty());
    }

    /// Writes during the operator's step and after it, and then checks what the clients see.
    private void stage(String name, ConfigMapInformer informer, Step step) throws IOException {
        stage++;
        var task = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        Thread.ofPlatform().daemon().start(task);
        long pauseNanos = writeUntil(task::isDone);
        if (task.state() == Future.State.FAILED) {
            throw new IOException(task.exceptionNow());
        }
        int last = writes + WRITES_OF_STAGE;
        pauseNanos = Math.max(pauseNanos, writeUntil(() -> writes >= last));
        check(informer);
        out.accept(name + ": " + writes + " writes so far, and the longest took " + pauseNanos / 1_000_000
                + " ms; the informer has all " + acknowledged.size() + " objects after " + informer.work());
    }

    /// Returns the longest time that a write took, with its retries.
    private long writeUntil(BooleanSupplier isOver) throws IOException {
        long longestNanos = 0;
        while (!isOver.getAsBoolean()) {
            long began = System.nanoTime();
            writes++;
            String name = "m" + (100 * stage + writes % OBJECTS_OF_STAGE);
            long version = -1;
            while (version < 0) {
                try {
                    version = writes % 5 == 0 ? delete(name) : put(name, Integer.toString(writes));
                } catch (IOException e) {
                    if (System.nanoTime() - began > LIMIT.toNanos()) {
                        throw e;
                    }
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            if (version > 0 && version <= newestVersion) {
                throw new IOException("the resourceVersion went from " + newestVersion + " to " + version);
            }
            newestVersion = Math.max(newestVersion, version);
            longestNanos = Math.max(longestNanos, System.nanoTime() - began);
        }
        return longestNanos;
    }

    private static String body(String name, String version, String value) {
        return "{\"metadata\":{\"name\":\"%s\",\"resourceVersion\":\"%s\"},\"data\":{\"value\":\"%s\"}}"
                .formatted(name, version, value);
    }

    private static void requireNotFound(IOException failure) throws IOException {
        if (!String.valueOf(failure.getMessage()).contains("HTTP/1.1 404")) {
            throw failure;
        }
    }

    /// Returns the new resourceVersion.
    private long put(String name, String value) throws IOException {
        String response;
        try {
            response = call("PUT", HttpTraffic.CONFIG_MAPS + "/" + name, body(name, "", value));
        } catch (IOException e) {
            requireNotFound(e);
            response = call("POST", HttpTraffic.CONFIG_MAPS, body(name, "", value));
        }
        acknowledged.put(name, value);
        Matcher version = ConfigMapInformer.VERSION.matcher(response);
        return version.find() ? Long.parseLong(version.group(1)) : 0;
    }

    /// Returns 0, because the response has no resourceVersion.
    private long delete(String name) throws IOException {
        try {
            call("DELETE", HttpTraffic.CONFIG_MAPS + "/" + name, "");
        } catch (IOException e) {
            requireNotFound(e);
        }
        acknowledged.remove(name);
        return 0;
    }

    private boolean isAcknowledged(Map<String, ConfigMapInformer.Entry> objects) {
        return Maps.transformValues(objects, ConfigMapInformer.Entry::value).equals(acknowledged);
    }

    private void check(ConfigMapInformer informer) throws IOException {
        if (!Polling.isTrueWithin(LIMIT, () -> isAcknowledged(informer.objects()))) {
            throw new IOException("the informer has " + informer.objects() + " instead of " + acknowledged);
        }
        // A copy has another resourceVersion. A controller whose informer kept the old one could never update it.
        for (var each : informer.objects().entrySet()) {
            String name = each.getKey();
            String value = each.getValue().value();
            String path = HttpTraffic.CONFIG_MAPS + "/" + name;
            call("PUT", path, body(name, each.getValue().version(), value + "0"));
            acknowledged.put(name, value + "0");
        }
        Map<String, ConfigMapInformer.Entry> listed = ConfigMapInformer.parse(call("GET", HttpTraffic.CONFIG_MAPS, ""));
        if (!isAcknowledged(listed)) {
            throw new IOException("the API server lists " + listed + " instead of " + acknowledged);
        }
    }
}
