package io.althing.client.transaction;

import io.althing.client.error.CallInterruptedException;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Calls of transactions over HTTP, for programs that serve HTTP themselves.
///
/// ```java
/// // In the handler of a POST request, with any web framework:
/// HttpCalls.Response response = HttpCalls.serve(request::getHeader, body, call -> reserve(call));
/// ```
public final class HttpCalls {
    public static final String TRANSACTION = "Althing-Transaction";
    public static final String BRANCH = "Althing-Branch";
    public static final String KIND = "Althing-Kind";
    public static final String ACTION = "Althing-Action";
    public static final String DIRECTION = "Althing-Direction";
    public static final String ATTEMPT = "Althing-Attempt";
    public static final String TRIED = "Althing-Try";
    public static final String BEGAN = "Althing-Began";

    private static final int OK = 200;
    private static final int MULTIPLE_CHOICES = 300;
    private static final int BAD_REQUEST = 400;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private HttpCalls() {}

    /// The HTTP status code and body that the application should send.
    public record Response(int status, Bytes body) {}

    /// Parses a POST request as a call, runs the handler, and returns the HTTP response to send. If
    /// the handler throws, the status is 503, and the cluster retries the call.
    ///
    /// @param header returns the value of a header by name, or null
    public static Response serve(Function<String, @Nullable String> header, byte[] body, CallHandler handler) {
        Call call;
        try {
            call = parse(header, body);
        } catch (IllegalArgumentException e) {
            return new Response(BAD_REQUEST, Bytes.of(String.valueOf(e.getMessage())));
        }
        Reply reply = Participant.execute(handler, call);
        if (call.direction() == Call.Direction.CHECK) {
            return new Response(
                    OK,
                    Bytes.of(
                            switch (reply.outcome()) {
                                case DONE -> "commit";
                                case REFUSED -> "rollback";
                                case RETRY -> "unknown";
                            }));
        }
        return switch (reply.outcome()) {
            case DONE -> new Response(OK, reply.result());
            case REFUSED -> new Response(CONFLICT, Bytes.of(reply.reason()));
            case RETRY -> new Response(UNAVAILABLE, Bytes.of(reply.reason()));
        };
    }

    /// Parses the headers and the body of a request into a call.
    ///
    /// @param header returns the value of a header by name, or null
    /// @throws IllegalArgumentException if the headers do not describe a call of a transaction
    public static Call parse(Function<String, @Nullable String> header, byte[] body) {
        return new Call(
                decoded(required(header, TRANSACTION)),
                decoded(optional(header, BRANCH, "")),
                TransactionKind.valueOf(required(header, KIND).toUpperCase(Locale.ROOT)),
                Call.Direction.valueOf(required(header, DIRECTION).toUpperCase(Locale.ROOT)),
                decoded(optional(header, ACTION, "")),
                Integer.parseInt(optional(header, ATTEMPT, "1")),
                Call.Tried.valueOf(optional(header, TRIED, "unknown").toUpperCase(Locale.ROOT)),
                Bytes.of(body),
                new TreeMap<>(),
                Long.parseLong(optional(header, BEGAN, "0")));
    }

    private static String required(Function<String, @Nullable String> header, String name) {
        String value = header.apply(name);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException("not a call of a transaction: the header " + name + " is missing");
        }
        return value;
    }

    private static String optional(Function<String, @Nullable String> header, String name, String otherwise) {
        String value = header.apply(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }

    /// Sends a `try` call to a TCC participant as a POST request, with the call's input as the
    /// body.
    ///
    /// @return [Reply#done(Bytes)] for a 2xx status, or [Reply#refused] with the body as the reason
    ///     for 409
    /// @throws IOException for any other status, or if there is no response within 10 s
    /// @throws CallInterruptedException if the thread is interrupted
    public static Reply post(HttpClient client, URI uri, Call call) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(TIMEOUT);
        call.headers().forEach(request::header);
        request.POST(HttpRequest.BodyPublishers.ofByteArray(call.input().toArray()));
        HttpResponse<byte[]> response;
        try {
            response = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallInterruptedException("interrupted while " + uri + " worked", e);
        }
        Bytes body = Bytes.of(response.body());
        if (response.statusCode() == CONFLICT) {
            return Reply.refused(body.utf8());
        }
        if (response.statusCode() < OK || response.statusCode() >= MULTIPLE_CHOICES) {
            throw new IOException(uri + " responds with status " + response.statusCode());
        }
        return Reply.done(body);
    }

    /// Percent-encodes a header value in the same way as the cluster, because headers may contain
    /// only ASCII.
    static String encoded(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            if (each > ' ' && each <= '~' && each != '%') {
                out.append((char) each);
            } else {
                out.append(String.format("%%%02X", each));
            }
        }
        return out.toString();
    }

    private static String decoded(String text) {
        // Escape plus signs first, because URLDecoder is meant for HTML forms and would turn them into spaces.
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
