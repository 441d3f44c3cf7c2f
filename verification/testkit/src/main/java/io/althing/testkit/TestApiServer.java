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

    /// Starts a server on a free port, and returns when it is ready.
    ///
    /// @param flags additional flags, as for `./althing serve`; each replaces a default flag with
    ///     the same name
    /// @throws IllegalStateException if a flag is invalid
    public static TestApiServer start(String... flags) {
        List<String> own = List.of(flags);
        Stream<String> usual = FLAGS.stream()
                .filter(flag ->
                        own.stream().noneMatch(each -> each.startsWith(flag.substring(0, flag.indexOf('=') + 1))));
        return new TestApiServer(
                TestCluster.start(1, Stream.concat(usual, own.stream()).toArray(String[]::new)));
    }

    /// Returns the server's URL, which does not use TLS.
    public URI url() {
        return URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes"));
    }

    /// Returns the content of a kubeconfig file for this server, with the namespace `default`.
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

    /// Ends all open watches of clients with `410 Expired`, so that their informers must list
    /// again.
    ///
    /// @return the number of watches that were ended
    public int expireWatches() {
        return faults().expireWatches();
    }

    /// Rejects a client's next update, patch or deletion of any object of a resource with `409
    /// Conflict`.
    ///
    /// @param resource the plural name of the resource, such as `deployments`
    public void conflictOnNextWrite(String resource) {
        faults().conflictOnNextWrite(key -> key.plural().equals(resource));
    }

    /// Works like [#conflictOnNextWrite(String)], but only for objects with the given name.
    public void conflictOnNextWrite(String resource, String name) {
        faults().conflictOnNextWrite(
                        key -> key.plural().equals(resource) && key.name().equals(name));
    }

    private ObjectFaults faults() {
        return ObjectApis.of(cluster.server(0).context()).faults();
    }

    /// Returns the underlying single-member cluster, which a test can use to pause the server or
    /// shift its clock.
    public TestCluster cluster() {
        return cluster;
    }

    /// Stops the server and deletes its data.
    @Override
    public void close() {
        cluster.close();
    }
}
