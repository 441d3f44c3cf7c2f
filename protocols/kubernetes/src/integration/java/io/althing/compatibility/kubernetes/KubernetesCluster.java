package io.althing.compatibility.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.FileTrees;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster in this process that serves Kubernetes' API, with the clients for it. Tests use
/// [#shared], each in a [#newNamespace].
public final class KubernetesCluster implements AutoCloseable {
    private static final AtomicInteger NAMESPACE_COUNT = new AtomicInteger();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static @Nullable KubernetesCluster shared;

    private final TestCluster members;
    private final Path folder;
    private @Nullable Path kubeconfig;
    private @Nullable KubernetesClient client;

    /// Starts a cluster of its own, which the caller must close.
    ///
    /// @param flags more flags of each member
    public KubernetesCluster(int size, String... flags) {
        this.members = TestCluster.inJvm(size, "--bcrypt-cost=4")
                .withProtocols("kubernetes")
                .withFlags(flags)
                .startAll();
        try {
            this.folder = Files.createTempDirectory("althing-kubernetes");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the cluster of this JVM: one member, with authentication off and all controllers on.
    public static synchronized KubernetesCluster shared() {
        if (shared == null) {
            shared = new KubernetesCluster(1, "--webhook-networks=127.0.0.0/8");
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    public TestCluster members() {
        return members;
    }

    /// Returns the address of a member without TLS. The same port accepts `https`.
    public URI url(int member) {
        return URI.create("http://127.0.0.1:" + members.protocolPort(member, "kubernetes"));
    }

    /// Returns the file that `ctl kubeconfig` prints while authentication is off.
    public synchronized Path kubeconfig() {
        if (kubeconfig == null) {
            kubeconfig = save(ctl("kubeconfig").ok());
        }
        return kubeconfig;
    }

    /// Writes a file that is deleted with the cluster.
    public Path save(String content) {
        try {
            return Files.writeString(Files.createTempFile(folder, "", ".yaml"), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs `ctl` in this process.
    ///
    /// @param words arguments that are separated by spaces
    public ProgramResult ctl(String words) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        String endpoints = members.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
        var terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                Map.of("ALTHING_ENDPOINTS", endpoints),
                new NoInput());
        int code = new Cli(terminal).run(List.of(words.split(" ")));
        return new ProgramResult(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static final class NoInput implements Terminal.Input {
        @Override
        public @Nullable String ask(String question) {
            return null;
        }

        @Override
        public @Nullable String askPassword(String question) {
            return null;
        }

        @Override
        public boolean isInteractive() {
            return false;
        }
    }

    public Kubectl kubectl() {
        return new Kubectl(kubeconfig());
    }

    /// Returns fabric8's client, which is closed with the cluster.
    public synchronized KubernetesClient client() {
        if (client == null) {
            client = new KubernetesClientBuilder()
                    .withConfig(Config.fromKubeconfig(kubeconfig().toFile()))
                    .build();
        }
        return client;
    }

    /// Creates a namespace and returns its name.
    public String newNamespace() {
        String name = "test-" + NAMESPACE_COUNT.incrementAndGet();
        HttpResponse<String> response =
                send(0, "POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + name + "\"}}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return name;
    }

    /// Sends a request without TLS.
    ///
    /// @param headers names and values
    public HttpResponse<String> send(int member, String method, String path, String body, String... headers) {
        return send(member, method, path, body, HttpResponse.BodyHandlers.ofString(), headers);
    }

    /// Opens a watch. The caller must close the lines.
    public Stream<String> lines(int member, String path, String... headers) {
        return send(member, "GET", path, "", HttpResponse.BodyHandlers.ofLines(), headers)
                .body();
    }

    private <T> HttpResponse<T> send(
            int member,
            String method,
            String path,
            String body,
            HttpResponse.BodyHandler<T> handler,
            String... headers) {
        var request = HttpRequest.newBuilder(url(member).resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return HTTP.sendAsync((headers.length == 0 ? request : request.headers(headers)).build(), handler)
                .join();
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
        members.close();
        try {
            FileTrees.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
