package io.althing.agent.node.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.PodHeaders;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A client for the Kubernetes API of the members. It uses one member until that member fails, and
/// then moves to the next. Methods block. They throw an [IOException] if no member is available,
/// and an [ApiStatusException] if the member rejects the request. Thread-safe.
public final class NodeApi implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int WATCH_SECONDS = 300;

    /// Supplies the bearer token, or the empty string for none. It is called for each request, so
    /// the token may change.
    public interface TokenSource {
        String token() throws IOException;
    }

    private final HttpClient http;
    private final SSLContext tls;
    private final List<URI> members;
    private final TokenSource tokens;
    private final Duration timeout;
    private final AtomicInteger current = new AtomicInteger();

    /// The response body of each open watch, with the index of the member that serves it.
    private final Map<InputStream, Integer> watches = new ConcurrentHashMap<>();

    /// @param tls the TLS context; null to trust the JDK's default certificate authorities
    /// @param timeout the timeout of a request to one member
    public NodeApi(List<URI> members, TokenSource tokens, @Nullable SSLContext tls, Duration timeout) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        this.http = (tls == null ? builder : builder.sslContext(tls)).build();
        this.tls = http.sslContext();
        this.members = members;
        this.tokens = tokens;
        this.timeout = timeout;
    }

    public Optional<ObjectNode> find(ApiResource type, String namespace, String name) throws IOException {
        try {
            return Optional.of(send("GET", path(type, namespace) + "/" + encoded(name), null));
        } catch (ApiStatusException e) {
            if (e.code() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public ObjectNode create(ApiResource type, ObjectNode object) throws IOException {
        return send("POST", path(type, Metadata.namespace(object)), object);
    }

    /// Updates an object that has a `resourceVersion`, and creates one that has none.
    public ObjectNode save(ApiResource type, ObjectNode object) throws IOException {
        return Metadata.revision(object) == 0 ? create(type, object) : send("PUT", path(type, object), object);
    }

    public ObjectNode updateStatus(ApiResource type, ObjectNode object) throws IOException {
        return send("PUT", path(type, object) + "/status", object);
    }

    /// Requests a token of a pod's service account that is bound to the pod.
    ///
    /// @param audience empty for the API itself
    public String token(JsonNode pod, String audience, long lifeSeconds) throws IOException {
        ObjectNode request = ObjectJson.object()
                .put("apiVersion", "authentication.k8s.io/v1")
                .put("kind", "TokenRequest");
        ObjectNode spec = request.putObject("spec").put("expirationSeconds", lifeSeconds);
        spec.putObject("boundObjectRef")
                .put("apiVersion", "v1")
                .put("kind", "Pod")
                .put("name", Metadata.name(pod))
                .put("uid", Metadata.uid(pod));
        if (!audience.isEmpty()) {
            spec.putArray("audiences").add(audience);
        }
        String account = encoded(pod.at("/spec/serviceAccountName").asText("default"));
        return send(
                        "POST",
                        path(ApiResource.SERVICE_ACCOUNTS, Metadata.namespace(pod)) + "/" + account + "/token",
                        request)
                .at("/status/token")
                .asText();
    }

    /// Opens a TLS connection on which a pod has only the rights of its service account. It begins
    /// with the member that is in use.
    ///
    /// @param account the value of [PodHeaders#ACCOUNT]
    public Socket connectForPod(String account) throws IOException {
        IOException failure = new IOException("no member is named");
        int first = current.get();
        for (int i = 0; i < members.size(); i++) {
            try {
                return connectForPod(members.get((first + i) % members.size()), account);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private Socket connectForPod(URI member, String account) throws IOException {
        Socket socket = connect(member);
        PodAnnouncement response;
        try {
            response = PodAnnouncement.exchange(socket, account, timeout);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        if (response.isAccepted()) {
            return socket;
        }
        socket.close();
        if (response.isOpen() && !account.equals(PodHeaders.ANY_ACCOUNT)) {
            throw new IOException(member + " would give a container all rights, so containers cannot use the API."
                    + " Upgrade the members, or turn on authentication");
        }
        return connect(member);
    }

    /// Asks one member whether it serves clients without a login, and at which hosts.
    public PodAnnouncement openness(URI member) throws IOException {
        try (Socket socket = connect(member)) {
            return PodAnnouncement.exchange(socket, PodHeaders.ANY_ACCOUNT, timeout);
        }
    }

    private Socket connect(URI member) throws IOException {
        var socket = new Socket();
        try {
            return connect(socket, member);
        } catch (IOException | GeneralSecurityException e) {
            socket.close();
            throw new IOException(member + " is not available: " + e, e);
        }
    }

    /// Connects to one member. With an `http` URL, the agent does not verify its members. It still
    /// uses TLS, which the same port accepts, because a member refuses plain requests for a host
    /// name such as `kubernetes.default.svc`.
    private Socket connect(Socket socket, URI member) throws IOException, GeneralSecurityException {
        boolean isVerified = member.getScheme().equals("https");
        int port = member.getPort() > 0 ? member.getPort() : isVerified ? 443 : 80;
        socket.connect(new InetSocketAddress(member.getHost(), port), (int) CONNECT_TIMEOUT.toMillis());
        SSLContext context = tls;
        if (!isVerified) {
            context = SSLContext.getInstance("TLS");
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        }
        var encrypted = (SSLSocket) context.getSocketFactory().createSocket(socket, member.getHost(), port, true);
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(isVerified ? "HTTPS" : "");
        encrypted.setSSLParameters(parameters);
        encrypted.setSoTimeout((int) timeout.toMillis());
        encrypted.startHandshake();
        encrypted.setSoTimeout(0);
        return encrypted;
    }

    /// Deletes an object without a grace period. The uid must match, so a newer object with the
    /// same name is not deleted.
    public void deleteNow(ApiResource type, ObjectNode object) throws IOException {
        ObjectNode options = ObjectJson.object().put("apiVersion", "v1").put("kind", "DeleteOptions");
        options.put("gracePeriodSeconds", 0).putObject("preconditions").put("uid", Metadata.uid(object));
        send("DELETE", path(type, object), options);
    }

    /// Returns the names of all teams. Members of version 1.0 name none.
    public List<String> teams() throws IOException {
        try {
            JsonNode list = send("GET", path(ApiResource.SERVICES, "") + "?limit=1&althingTeams=true", null);
            return ObjectJson.stream(list.at("/metadata/althingTeams"))
                    .map(JsonNode::asText)
                    .toList();
        } catch (ApiStatusException e) {
            throw new IOException("the teams cannot be read: " + e.getMessage(), e);
        }
    }

    /// Returns one page of a list.
    ///
    /// @param continuation the token from the previous page; empty for the first page
    ObjectNode list(ApiResource type, String selector, String continuation) throws IOException {
        return send("GET", selected(type, selector) + "&limit=500&continue=" + encoded(continuation), null);
    }

    /// Watches from a revision and passes each event to the consumer, until the member ends the
    /// watch. The watch is also closed when another request to the same member fails, because a
    /// watch alone cannot distinguish a quiet member from one that is frozen or cut off.
    void watch(ApiResource type, String selector, long revision, Consumer<JsonNode> events) throws IOException {
        int member = current.get();
        String path = selected(type, selector) + "&watch=true&allowWatchBookmarks=true&timeoutSeconds=" + WATCH_SECONDS
                + "&resourceVersion=" + revision;
        HttpResponse<InputStream> response =
                exchange(member, "GET", path, null, HttpResponse.BodyHandlers.ofInputStream());
        InputStream body = response.body();
        watches.put(body, member);
        try (var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            if (response.statusCode() != 200) {
                throw refusal(response.statusCode(), body.readAllBytes());
            }
            String line = current.get() == member ? lines.readLine() : null;
            for (; line != null; line = lines.readLine()) {
                events.accept(ObjectJson.parse(line.getBytes(StandardCharsets.UTF_8)));
            }
        } finally {
            watches.remove(body);
        }
    }

    private ObjectNode send(String method, String path, @Nullable JsonNode body) throws IOException {
        IOException failure = new IOException("no member is named");
        for (int attempt = 0;
                attempt < members.size() && !Thread.currentThread().isInterrupted();
                attempt++) {
            try {
                var response = exchange(current.get(), method, path, body, HttpResponse.BodyHandlers.ofByteArray());
                if (response.statusCode() >= 300) {
                    throw refusal(response.statusCode(), response.body());
                }
                return ObjectJson.parseObject(response.body());
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private <T> HttpResponse<T> exchange(
            int member, String method, String path, @Nullable JsonNode body, HttpResponse.BodyHandler<T> handler)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(members.get(member).resolve(path))
                .headers("Accept", "application/json", "Content-Type", "application/json", "User-Agent", "althing-node")
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(ObjectJson.bytes(body)));
        String token = tokens.token();
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        Future<HttpResponse<T>> future = http.sendAsync(request.build(), handler);
        try {
            HttpResponse<T> response = future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (response.statusCode() <= 500) {
                return response;
            }
            if (response.body() instanceof InputStream stream) {
                stream.close();
            }
            throw failOver(member, "HTTP status " + response.statusCode());
        } catch (ExecutionException e) {
            throw failOver(member, String.valueOf(e.getCause()));
        } catch (TimeoutException _) {
            future.cancel(true);
            throw failOver(member, "no response within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            future.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping", e);
        }
    }

    private IOException failOver(int member, String why) throws IOException {
        if (current.compareAndSet(member, (member + 1) % members.size())) {
            for (Map.Entry<InputStream, Integer> watch : watches.entrySet()) {
                if (watch.getValue() == member) {
                    watch.getKey().close();
                }
            }
        }
        return new IOException(members.get(member) + " is not available: " + why);
    }

    private static ApiStatusException refusal(int code, byte[] body) {
        try {
            JsonNode status = ObjectJson.parse(body);
            return new ApiStatusException(
                    code,
                    status.path("reason").asText(),
                    (code == 401 ? "Unauthorized: " : "")
                            + status.path("message").asText());
        } catch (ApiStatusException _) {
            return new ApiStatusException(
                    code, "", "HTTP status " + code + ": is this the port of the Kubernetes API?");
        }
    }

    private static String selected(ApiResource type, String selector) {
        // Only the name of a label has a slash.
        return path(type, "") + (selector.contains("/") ? "?labelSelector=" : "?fieldSelector=") + encoded(selector);
    }

    private static String path(ApiResource type, JsonNode object) {
        return path(type, Metadata.namespace(object)) + "/" + encoded(Metadata.name(object));
    }

    private static String path(ApiResource type, String namespace) {
        return (type.group().isEmpty() ? "/api/" : "/apis/") + type.apiVersion()
                + (namespace.isEmpty() ? "" : "/namespaces/" + encoded(namespace)) + "/" + type.plural();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
