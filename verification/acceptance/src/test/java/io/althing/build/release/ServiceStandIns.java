package io.althing.build.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// Imitates the two services of `./althing publish` that have no server to install: the portal of
/// Maven Central, and the releases of a GitHub repository. It follows their documentation, and has
/// not been compared with the real services. Thread-safe.
final class ServiceStandIns implements AutoCloseable {
    static final String CENTRAL_PASSWORD = "central-secret";
    static final String GITHUB_TOKEN = "github-secret";
    static final String CENTRAL_TOKEN =
            Base64.getEncoder().encodeToString(("maintainer:" + CENTRAL_PASSWORD).getBytes(UTF_8));

    private static final String PORTAL = "/api/v1/publisher/";
    private static final String REPOSITORY = "/api/v3/repos/owner/althing";
    private static final Answer NOT_FOUND = new Answer(404, "{\"message\": \"Not Found\"}");

    private final HttpsServer server;
    private final Path assets;

    /// The state of each deployment. Its id is its index.
    private final List<String> deployments = new ArrayList<>();

    /// `draft` or `published` for each release that was created. GitHub allows several drafts for a tag.
    private final List<String> releases = new ArrayList<>();

    private String verdict = "VALIDATED";

    private record Answer(int status, String body) {}

    /// Starts the server on a free port.
    ///
    /// @param keys a PKCS #12 file with the password `password`
    /// @param assets an empty folder, which receives the files of the release
    ServiceStandIns(Path keys, Path assets) throws IOException, GeneralSecurityException {
        this.assets = assets;
        char[] password = "password".toCharArray();
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(KeyStore.getInstance(keys.toFile(), password), password);
        var tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::handle);
        // gh opens spare connections, each of which blocks a thread until it is used.
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    /// Sets the state in which the validation of later bundles ends.
    synchronized void setVerdict(String state) {
        verdict = state;
    }

    synchronized List<String> deployments() {
        return List.copyOf(deployments);
    }

    synchronized List<String> releases() {
        return List.copyOf(releases);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
            boolean isPortal = path.startsWith(PORTAL);
            String request = exchange.getRequestMethod() + " " + path.replace(isPortal ? PORTAL : REPOSITORY, "");
            String expected = isPortal ? "Bearer " + CENTRAL_TOKEN : "token " + GITHUB_TOKEN;
            Answer answer = new Answer(401, "{\"message\": \"Bad credentials\"}");
            if (expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                answer = isPortal ? portal(request, query) : gitHub(request, query, exchange);
            }
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer portal(String request, String query) {
        if (request.equals("GET published")) {
            return new Answer(200, "{\"published\": " + deployments.contains("PUBLISHED") + "}");
        } else if (request.equals("POST upload") && query.endsWith("publishingType=USER_MANAGED")) {
            deployments.add(verdict);
            return new Answer(201, String.valueOf(deployments.size() - 1));
        } else if (request.equals("POST status")) {
            String state = deployments.get(Integer.parseInt(query.replace("id=", "")));
            List<String> errors = state.equals("FAILED") ? List.of("Could not find a public key") : List.of();
            return new Answer(200, Json.of(Map.of("deploymentState", state, "errors", errors)));
        } else if (request.startsWith("POST deployment/")) {
            String before = deployments.set(Integer.parseInt(request.replace("POST deployment/", "")), "PUBLISHED");
            return new Answer(before.equals("VALIDATED") ? 204 : 400, "");
        }
        return NOT_FOUND;
    }

    private Answer gitHub(String request, String query, HttpExchange exchange) throws IOException {
        if (request.startsWith("GET /releases/tags/")) {
            return releases.contains("published") ? release() : NOT_FOUND;
        } else if (request.startsWith("GET /assets/")) {
            return new Answer(200, Files.readString(assets.resolve(request.replace("GET /assets/", ""))));
        } else if (request.startsWith("DELETE /assets/")) {
            Files.delete(assets.resolve(request.replace("DELETE /assets/", "")));
            return new Answer(204, "");
        }
        return switch (request) {
            case "GET " -> new Answer(200, "{\"permissions\": {\"push\": true}}");
            // Only this query finds a draft by its tag.
            case "POST /api/graphql" ->
                new Answer(
                        200,
                        "{\"data\": {\"repository\": {\"release\": %s}}}"
                                .formatted(
                                        releases.contains("draft") ? "{\"databaseId\": 1, \"isDraft\": true}" : null));
            case "GET /releases/1" -> release();
            case "POST /releases" -> {
                releases.add(stateIn(exchange));
                yield release();
            }
            case "PATCH /releases/1" -> {
                releases.set(0, stateIn(exchange));
                yield release();
            }
            case "POST /assets" -> {
                Path file = assets.resolve(query.replaceFirst(".*name=([^&]*).*", "$1"));
                boolean exists = Files.exists(file);
                Files.copy(exchange.getRequestBody(), file, StandardCopyOption.REPLACE_EXISTING);
                yield new Answer(exists ? 422 : 201, "{}");
            }
            default -> NOT_FOUND;
        };
    }

    private static String stateIn(HttpExchange exchange) throws IOException {
        return new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("\"draft\":true")
                ? "draft"
                : "published";
    }

    private Answer release() throws IOException {
        String api = url() + REPOSITORY;
        var files = Packer.filesIn(assets).stream()
                .map(file -> file.getFileName().toString())
                .map(name -> Map.of("name", name, "url", api + "/assets/" + name))
                .toList();
        return new Answer(200, """
            {"id": 1, "draft": %s, "url": "%s/releases/1", "upload_url": "%s/assets{?name,label}", "assets": %s}
            """.formatted(releases.contains("draft"), api, api, Json.of(files)));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
