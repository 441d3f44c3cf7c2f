package io.althing.testkit;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.ObjectFaults;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/// An API server of Kubernetes in this process, with all its controllers, for tests of operators. It has no nodes, so
/// pods stay pending until a test writes their status. Authentication is off, and webhooks may be on loopback.
///
/// ```java
/// try (TestApiServer server = TestApiServer.start();
///         KubernetesClient client = new KubernetesClientBuilder()
///                 .withConfig(Config.fromKubeconfig(server.kubeconfig())).build()) {
///     server.conflictOnNextWrite("configmaps");
///     …
/// }
/// ```
///
/// With [AlthingTest], a test can take it as a parameter. Thread-safe.
public final class TestApiServer implements AutoCloseable {
    private static final List<String> FLAGS = List.of(
            "--protocols=kubernetes",
            "--kubernetes-listen-urls=tcp://127.0.0.1:0",
            "--webhook-networks=127.0.0.0/8,::1");

    private final TestCluster cluster;

    private TestApiServer(TestCluster cluster) {
        this.cluster = cluster;
    }

    /// Starts a server on a free port, and returns when it serves.
    ///
    /// @param flags more flags, as for `./althing serve`; they replace those of the same name
    /// @throws IllegalStateException for an invalid flag
    public static TestApiServer start(String... flags) {
        List<String> own = List.of(flags);
        Stream<String> usual = FLAGS.stream()
                .filter(flag ->
                        own.stream().noneMatch(each -> each.startsWith(flag.substring(0, flag.indexOf('=') + 1))));
        return new TestApiServer(
                TestCluster.start(1, Stream.concat(usual, own.stream()).toArray(String[]::new)));
    }

    /// Returns its address, without TLS.
    public URI url() {
        return URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes"));
    }

    /// Returns the content of a kubeconfig file for it, with the namespace `default`.
    public String kubeconfig() {
        return """
            apiVersion: v1
            kind: Config
            current-context: althing
            clusters:
            - name: althing
              cluster: {server: "%s"}
            users:
            - name: althing
              user: {}
            contexts:
            - name: althing
              context: {cluster: althing, user: althing, namespace: default}
            """.formatted(url());
    }

    /// Ends all open watches of clients with `410 Expired`, so that their informers must list again.
    ///
    /// @return how many there were
    public int expireWatches() {
        return faults().expireWatches();
    }

    /// Refuses a client's next update, patch or deletion of an object of a resource with `409 Conflict`.
    ///
    /// @param resource its plural, such as `deployments`
    public void conflictOnNextWrite(String resource) {
        faults().conflictOnNextWrite(key -> key.plural().equals(resource));
    }

    /// Like [#conflictOnNextWrite(String)], for the objects with one name.
    public void conflictOnNextWrite(String resource, String name) {
        faults().conflictOnNextWrite(
                        key -> key.plural().equals(resource) && key.name().equals(name));
    }

    private ObjectFaults faults() {
        return ObjectApis.of(cluster.server(0).context()).faults();
    }

    /// Returns its cluster of one member, to pause it or to shift its clock.
    public TestCluster cluster() {
        return cluster;
    }

    /// Stops it, and deletes its data.
    @Override
    public void close() {
        cluster.close();
    }
}
