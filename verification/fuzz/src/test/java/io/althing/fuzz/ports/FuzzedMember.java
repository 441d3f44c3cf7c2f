package io.althing.fuzz.ports;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// A member with all protocols in a process of its own, which
/// ends if its small heap does not suffice.
final class FuzzedMember implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String LOGIN = "{\"name\":\"root\",\"password\":\"secret\"}";

    /// @param name `client`, `metrics`, `peer`, or the flag of a protocol's port
    record Port(String name, InetSocketAddress address, boolean isUdp) {}

    private final List<Port> ports = new ArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path log;
    private final Process process;
    private String token = "";

    FuzzedMember(Path folder) throws Exception {
        log = Files.createDirectories(folder).resolve("log");
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx192m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "io.althing.server.Main",
                "serve",
                "--data-dir=" + folder.resolve("data"),
                "--bcrypt-cost=4",
                "--listen-client-urls=http://" + add("client", false),
                "--listen-metrics-urls=http://" + add("metrics", false),
                "--listen-peer-urls=http://" + add("peer", false)));
        command.addAll(protocolFlags());
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await("the member starts", () -> send("/health", null).statusCode() == 200);
            call("/v3/auth/user/add", LOGIN);
            call("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            // Responds once the cluster accepts requests to its features, and so opens the other ports.
            call("/althing/v1/locks/list", "{}");
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /// Turns every protocol on, with a free port for each of its settings that is a list of URLs.
    private List<String> protocolFlags() throws IOException {
        List<String> flags = new ArrayList<>();
        List<ProtocolModule> modules = ProtocolModules.installed().stream()
                .filter(module -> !module.isBuiltIn())
                .toList();
        for (ProtocolModule module : modules) {
            for (ProtocolSetting<?> setting : module.settings()) {
                if (setting.parser().parse(setting.defaultValue()) instanceof List<?> urls
                        && !urls.isEmpty()
                        && urls.getFirst() instanceof ListenUrl url) {
                    String name = module.name() + "-" + setting.name();
                    boolean isUdp = url.transport() == ListenUrl.Transport.UDP;
                    flags.add("--" + name + (isUdp ? "=udp://" : "=tcp://") + add(name, isUdp));
                }
            }
        }
        flags.add("--protocols="
                + String.join(",", modules.stream().map(ProtocolModule::name).toList()));
        return flags;
    }

    private String add(String name, boolean isUdp) throws IOException {
        int port = FreePorts.take(1).getFirst();
        ports.add(new Port(name, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), isUdp));
        return "127.0.0.1:" + port;
    }

    List<Port> ports() {
        return ports;
    }

    private HttpResponse<String> send(String path, String json) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + ports.getFirst().address().getPort() + path))
                .timeout(PATIENCE);
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        if (json != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(json));
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /// Makes the request of a well-behaved client, which must succeed.
    ///
    /// @param json null for a GET
    String call(String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = send(path, json);
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return response.body();
    }

    void requireLogin(boolean isRequired) throws IOException, InterruptedException {
        if (isRequired && token.isEmpty()) {
            call("/v3/auth/enable", "{}");
            token = JsonParser.parseString(call("/v3/auth/authenticate", LOGIN))
                    .getAsJsonObject()
                    .get("token")
                    .getAsString();
        } else if (!isRequired && !token.isEmpty()) {
            call("/v3/auth/disable", "{}");
            token = "";
        }
    }

    /// Returns the value of a metric, which is given with its labels.
    double metric(String name) throws IOException, InterruptedException {
        var sample = Pattern.compile("\n" + Pattern.quote(name) + " (\\S+)").matcher(call("/metrics", null));
        assertThat(sample.find()).as(name).isTrue();
        return Double.parseDouble(sample.group(1));
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (process.isAlive() && System.nanoTime() - endNanos < 0) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException _) {
                // The port is not open yet.
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        throw new AssertionError("gave up waiting until " + what + "\n" + String.join("\n", failuresInLog()));
    }

    /// Returns the first lines of the log that report an error or belong to an exception.
    List<String> failuresInLog() throws IOException {
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < lines.size() && failures.size() < 200; i++) {
            String line = lines.get(i);
            boolean beginsTrace =
                    i + 1 < lines.size() && lines.get(i + 1).startsWith("\tat ") && !line.startsWith("\t");
            if (beginsTrace) {
                failures.addAll(lines.subList(Math.max(0, i - 1), Math.min(lines.size(), i + 9)));
            } else if (line.contains("level=ERROR")
                    || line.contains("OutOfMemoryError")
                    || line.startsWith("althing:")) {
                failures.add(line);
            }
        }
        return failures;
    }

    @Override
    public void close() {
        client.shutdownNow();
        process.destroyForcibly().onExit().join();
    }
}
