package io.althing.compatibility.kubernetes.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.NodeAgent;
import io.althing.agent.node.NodeOptions;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.server.Main;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster with nodes, and requests for the namespace `default`.
final class NodeCluster implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(120);

    final KubernetesCluster api;

    /// The member that gets the requests of the test.
    int member;

    /// Counts only while authentication is on.
    String token = "";

    private final Path folder;
    private final List<Runnable> stops = new ArrayList<>();

    NodeCluster(Path folder, int size, String... flags) {
        this.folder = folder;
        this.api = new KubernetesCluster(size, flags);
    }

    /// @param more has `--pod-ports`, below those that other tests get
    private List<String> flags(String name, String more) {
        String servers = IntStream.range(0, api.members().size())
                .mapToObj(i -> api.url(
                                (api.members().leader() + i) % api.members().size())
                        .toString())
                .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(List.of(
                "--node",
                "--name",
                name,
                "--server",
                servers,
                "--data-dir",
                folder.resolve(name).toString()));
        flags.addAll(List.of(more.split(" ")));
        return flags;
    }

    /// Starts an agent in this process, which is connected to the leader.
    void startNode(String name, String more) throws IOException {
        startNode(name, more, System.getenv());
    }

    void startNode(String name, String more, Map<String, String> environment) throws IOException {
        stops.add(NodeAgent.start(NodeOptions.parse(flags(name, more), environment))::close);
    }

    /// Starts an agent with `--containers` in this process, or skips the test.
    void startContainerNode(String name, String more) throws IOException {
        startNode(name, "--containers " + more, containerEnvironment());
    }

    /// Returns the environment for an agent with `--containers`, or skips the test.
    static Map<String, String> containerEnvironment() {
        List.of("runc", "skopeo", "umoci", "slirp4netns").forEach(ForeignPrograms::find);
        assumeTrue("root".equals(System.getProperty("user.name")), "runc needs root");
        return Map.of("PATH", "/usr/sbin:/usr/bin:" + System.getenv("PATH"));
    }

    /// Returns how to start an agent as a process of its own.
    ChildProgram nodeCommand(String name, String more) {
        return ChildProgram.java(Main.class, "agent")
                .jvmOptions("-Xmx96m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .arguments(flags(name, more))
                .logTo(folder.resolve(name + ".log"));
    }

    Process start(ChildProgram command) throws IOException {
        Process agent = command.start().process();
        stops.add(() -> ChildProgram.kill(agent));
        return agent;
    }

    /// @param resource such as `pods/web` in the namespace `default`, or a whole path
    static String path(String resource) {
        if (resource.startsWith("/")) {
            return resource;
        }
        String group = resource.matches("(deployments|statefulsets|daemonsets).*")
                ? "/apis/apps/v1"
                : resource.startsWith("jobs") ? "/apis/batch/v1" : "/api/v1";
        return group + (resource.startsWith("nodes") ? "/" : "/namespaces/default/") + resource;
    }

    static JsonNode yaml(String text) {
        return RequestBodies.yaml(text.getBytes(UTF_8), _ -> {});
    }

    HttpResponse<String> send(String method, String resource, String yaml) {
        return api.send(
                member,
                method,
                path(resource),
                yaml.isEmpty() ? "" : yaml(yaml).toString(),
                token.isEmpty() ? "X-Unused" : "Authorization",
                "Bearer " + token,
                "Content-Type",
                method.equals("PATCH") ? "application/strategic-merge-patch+json" : "application/json");
    }

    JsonNode ok(String method, String resource, String yaml) {
        HttpResponse<String> response = send(method, resource, yaml);
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return ObjectJson.parse(response.body().getBytes(UTF_8));
    }

    JsonNode await(String resource, Predicate<JsonNode> condition) {
        JsonNode[] last = {ObjectJson.object()};
        boolean isMet = Polling.isTrueWithin(LIMIT, Duration.ofMillis(100), () -> {
            last[0] = ObjectJson.parse(send("GET", resource, "").body().getBytes(UTF_8));
            return condition.test(last[0]);
        });
        assertThat(isMet).as(() -> last[0] + "\n" + events()).isTrue();
        return last[0];
    }

    JsonNode await(String resource, String pointer, String value) {
        return await(resource, object -> object.at(pointer).asText().equals(value));
    }

    List<String> events() {
        return ObjectJson.stream(ok("GET", "events", "").path("items"))
                .map(each -> each.at("/involvedObject/name").asText() + " "
                        + each.path("reason").asText() + ": "
                        + each.path("message").asText())
                .toList();
    }

    /// Returns the body of the response on a new connection, or what has failed.
    static String fetch(String host, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), (int) LIMIT.toMillis());
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replaceFirst("(?s)^HTTP/1.1 200.*?\r\n\r\n", "")
                    .strip();
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        stops.reversed().forEach(Runnable::run);
        api.close();
    }
}
