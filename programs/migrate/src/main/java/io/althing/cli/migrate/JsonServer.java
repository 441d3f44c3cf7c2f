package io.althing.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.terminal.EscapedText;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The HTTP client for all systems that respond with JSON. It stays with one of their servers until
/// that server fails. Error messages omit the query of a request, because it may contain secrets.
/// Thread-safe.
public final class JsonServer implements AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 256 << 20;
    private static final int SHOWN_LENGTH_MAX = 200;

    /// A server that responds with errors keeps its turn for a while, because all servers do that
    /// during an election.
    private static final int REFUSALS_MAX = 5;

    private final List<URI> addresses;
    private final Duration timeout;
    private final HttpClient client;
    private final Map<String, String> headers = new ConcurrentSkipListMap<>();
    private final AtomicInteger current = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();

    /// Thrown if a server responds, but rejects the request.
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        private final int status;

        public Refused(int status, String message) {
            super(message);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    /// A response with any status.
    ///
    /// @param request names the request in messages
    public record Reply(String request, int status, String body, HttpHeaders headers) {
        public Reply accepted() throws Refused {
            if (status != 200) {
                throw new Refused(
                        status,
                        request + " responds with " + status + ": "
                                + EscapedText.cell(body.substring(0, Math.min(body.length(), SHOWN_LENGTH_MAX))
                                        .strip())
                                + (status == 401 || status == 403
                                        ? "; give an administrator's password or a management token in"
                                                + " $ALTHING_FROM_PASSWORD, and --user root for the cluster"
                                        : ""));
            }
            return this;
        }

        /// Parses the body of a successful response. An empty body is returned as `JsonNull`.
        public JsonNode json() throws IOException {
            try {
                return JsonDialect.LENIENT.parse(accepted().body);
            } catch (InvalidJsonException e) {
                throw new IOException(request + " does not respond with JSON: is this the right system?", e);
            }
        }
    }

    /// One request, or several.
    public interface Work<T> {
        T run() throws IOException;
    }

    /// Creates a client for the servers whose addresses are separated by commas.
    public JsonServer(TargetPort port, String addresses, Duration timeout) {
        this.addresses = Stream.of(addresses.split(",", -1)).map(port::parse).toList();
        this.timeout = timeout;
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(port.tls())
                .connectTimeout(timeout)
                .build();
    }

    public List<URI> addresses() {
        return addresses;
    }

    public URI current() {
        return addresses.get(current.get());
    }

    /// Sets a header that is sent with all later requests, unless its value is empty.
    public void setHeader(String name, String value) {
        if (!value.isEmpty()) {
            headers.put(name, value);
        }
    }

    /// URL-encodes a string for use in a path or a query.
    public static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    public static String query(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + encoded(each.getValue()))
                .collect(Collectors.joining("&"));
    }

    /// Runs work once, and chooses the next server for later requests if the current one has
    /// failed.
    public <T> T withFailover(Work<T> work) throws IOException {
        int used = current.get();
        try {
            T result = work.run();
            refusals.set(0);
            return result;
        } catch (IOException e) {
            if (!(e instanceof Refused) || refusals.incrementAndGet() >= REFUSALS_MAX) {
                refusals.set(0);
                current.compareAndSet(used, (used + 1) % addresses.size());
            }
            throw e;
        }
    }

    /// Sends a GET request and parses the response.
    public JsonNode get(String path, Map<String, String> parameters) throws IOException {
        return send(current(), "GET", path + (parameters.isEmpty() ? "" : "?" + query(parameters)), "")
                .json();
    }

    public Reply send(URI address, String method, String target, String body) throws IOException {
        return send(address, method, target, body.getBytes(UTF_8), Map.of());
    }

    /// Sends a request with more headers.
    public Reply send(URI address, String method, String target, byte[] body, Map<String, String> more)
            throws IOException {
        var request = request(address, target)
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        more.forEach(request::setHeader);
        var response = exchange(
                address,
                request,
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(UTF_8), RESPONSE_BYTES_MAX));
        return new Reply(
                method + " " + address + target.split("\\?", -1)[0],
                response.statusCode(),
                response.body(),
                response.headers());
    }

    /// Sends a GET request whose response may be too large for the heap. The caller closes its
    /// body.
    public HttpResponse<InputStream> stream(String target) throws IOException {
        return exchange(current(), request(current(), target), HttpResponse.BodyHandlers.ofInputStream());
    }

    private HttpRequest.Builder request(URI address, String target) {
        var request = HttpRequest.newBuilder(URI.create(address + target));
        headers.forEach(request::header);
        return request;
    }

    private <T> HttpResponse<T> exchange(URI address, HttpRequest.Builder request, HttpResponse.BodyHandler<T> handler)
            throws IOException {
        var pending = client.sendAsync(request.build(), handler);
        try {
            // The timeout of an HttpRequest would end with the headers of the response.
            return pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            pending.cancel(true);
            throw new IOException(
                    "no response from " + address + " (" + Objects.requireNonNullElse(e.getCause(), e) + ")", e);
        } catch (InterruptedException _) {
            pending.cancel(true);
            throw Waits.interrupted();
        }
    }

    /// Returns a field of an object as a string, or an empty string if the field is missing or
    /// null.
    public static String text(JsonNode object, String name) {
        return field(object, name).asText("");
    }

    /// Returns a field of an object, or `JsonNull` if the field is missing.
    public static JsonNode field(JsonNode object, String name) {
        return object instanceof ObjectNode fields && fields.has(name) ? fields.get(name) : NullNode.instance;
    }

    /// Parses a text, and returns `JsonNull` if it is no JSON.
    public static JsonNode json(String text) {
        try {
            return JsonDialect.LENIENT.parse(text);
        } catch (InvalidJsonException _) {
            return NullNode.instance;
        }
    }

    /// Returns the elements of a JSON array. The list is empty for any other value.
    public static List<JsonNode> elements(JsonNode array) {
        return array instanceof ArrayNode items ? items.valueStream().toList() : List.of();
    }

    /// Returns a field of an object, or `absent` if it is not a small natural number.
    public static int number(JsonNode object, String name, int absent) {
        String text = text(object, name);
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : absent;
    }

    /// Returns the elements of a JSON array of objects.
    ///
    /// @param what the kind of element in the plural, for the error message
    /// @throws IOException if the value is not an array of objects
    public static List<JsonNode> list(JsonNode array, String what) throws IOException {
        if (array instanceof ArrayNode items && items.valueStream().allMatch(JsonNode::isObject)) {
            return items.valueStream().toList();
        }
        throw new IOException("the source has no list of " + what + " where this system has one");
    }

    /// Returns the fields of a JSON object as strings. The map is empty if the value is not an
    /// object.
    public static SortedMap<String, String> texts(JsonNode object) {
        SortedMap<String, String> texts = new TreeMap<>();
        if (object instanceof ObjectNode fields) {
            JsonTrees.names(fields).forEach(name -> texts.put(name, text(fields, name)));
        }
        return texts;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
