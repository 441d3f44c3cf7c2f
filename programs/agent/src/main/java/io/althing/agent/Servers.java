package io.althing.agent;

import io.althing.protocol.consul.http.ApiCall;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/// An HTTP client for the Consul API of the members. It uses one member until that member fails,
/// and then moves to the next. Thread-safe.
final class Servers {
    /// The timeout for requests that are not blocking queries.
    static final Duration SHORT = Duration.ofSeconds(10);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final List<String> RETURNED_HEADERS = List.of(
            "Content-Type",
            "X-Content-Type-Options",
            "Content-Security-Policy",
            ServerResponse.INDEX,
            "X-Consul-ContentHash",
            "X-Consul-KnownLeader",
            "X-Consul-LastContact",
            "X-Consul-Default-ACL-Policy");

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
    private final List<URI> members;
    private final String ownToken;
    private final Set<OpenQuery> openQueries = ConcurrentHashMap.newKeySet();
    private volatile int current;

    private record OpenQuery(URI member, Future<?> response, LongConsumer onConfirmed) {}

    /// @param ownToken the agent's token, which proves to members that a registration comes through
    ///     this agent; empty for none
    Servers(List<URI> members, String ownToken) {
        this.ownToken = ownToken;
        this.members = members;
    }

    /// Sends a GET request, and tries the members in turn until one responds.
    ServerResponse get(String uri, String token, Duration timeout) throws IOException {
        return send("GET", uri, token, new byte[0], timeout);
    }

    /// Sends a blocking query. It works like [#get], but also moves to another member when [#probe]
    /// finds that the current member has failed.
    ///
    /// @param onConfirmed is called with the time of each successful probe during the wait. At that
    ///     time the member was healthy and had no newer result
    ServerResponse await(String uri, String token, Duration timeout, LongConsumer onConfirmed) throws IOException {
        return sendToAny(true, member -> {
            var response = begin(member, "GET", uri, token, new byte[0], timeout);
            var query = new OpenQuery(member, response, onConfirmed);
            openQueries.add(query);
            try {
                return finish(response);
            } finally {
                openQueries.remove(query);
            }
        });
    }

    /// Checks that each member with an open blocking query responds and has a leader, and moves the
    /// queries away from a member that fails. A blocking query alone cannot distinguish a member
    /// that has no news from one that is frozen or cut off.
    void probe(long nowMillis) {
        openQueries.stream().collect(Collectors.groupingBy(OpenQuery::member)).forEach((member, queries) -> {
            if (hasLeader(member)) {
                queries.stream()
                        .filter(query -> !query.response().isDone())
                        .forEach(query -> query.onConfirmed().accept(nowMillis));
                return;
            }
            int failed = members.indexOf(member);
            if (current == failed) {
                current = (failed + 1) % members.size();
            }
            queries.forEach(query -> query.response().cancel(true));
        });
    }

    private boolean hasLeader(URI member) {
        try {
            ServerResponse leader = finish(begin(member, "GET", "/v1/status/leader", "", new byte[0], PROBE_TIMEOUT));
            return leader.status() == 200 && !leader.text().strip().equals("\"\"");
        } catch (IOException _) {
            return false;
        }
    }

    /// Sends a request, and tries the next member after a failure. A write is retried only if the
    /// connection could not be opened, because otherwise it may already have taken effect.
    ///
    /// @param uri the path and query
    /// @throws IOException if no member responds
    ServerResponse send(String method, String uri, String token, byte[] body, Duration timeout) throws IOException {
        return sendToAny(method.equals("GET"), member -> finish(begin(member, method, uri, token, body, timeout)));
    }

    private interface Attempt {
        ServerResponse at(URI member) throws IOException;
    }

    private ServerResponse sendToAny(boolean isRead, Attempt attempt) throws IOException {
        IOException failure = new IOException("no member is known");
        ServerResponse failed = null;
        int first = current;
        for (int i = 0; i < members.size(); i++) {
            int member = (first + i) % members.size();
            try {
                ServerResponse response = attempt.at(members.get(member));
                if (!isRead || response.status() < 500) {
                    current = member;
                    return response;
                }
                // This member may have no leader while another member has one, so try the next.
                failed = response;
            } catch (ConnectException | HttpConnectTimeoutException e) {
                failure = e;
            } catch (IOException e) {
                if (!isRead) {
                    throw e;
                }
                failure = e;
            }
        }
        if (failed != null) {
            return failed;
        }
        throw failure;
    }

    private Future<HttpResponse<byte[]>> begin(
            URI member, String method, String uri, String token, byte[] body, Duration timeout) {
        // Do not use URI.resolve: it would treat a path that begins with two slashes as another host.
        URI target = URI.create(member.getScheme() + "://" + member.getRawAuthority() + uri);
        HttpRequest.Builder request = HttpRequest.newBuilder(target)
                .timeout(timeout)
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        if (!token.isEmpty()) {
            request.header("X-Consul-Token", token);
        }
        if (!ownToken.isEmpty() && method.equals("PUT")) {
            request.header(ApiCall.AGENT_TOKEN_HEADER, ownToken);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static ServerResponse finish(Future<HttpResponse<byte[]>> pending) throws IOException {
        try {
            HttpResponse<byte[]> response = pending.get();
            Map<String, String> headers = new TreeMap<>();
            for (String name : RETURNED_HEADERS) {
                response.headers().firstValue(name).ifPresent(value -> headers.put(name, value));
            }
            return new ServerResponse(response.statusCode(), headers, response.body());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (CancellationException e) {
            throw new IOException("the member does not respond, or has no leader", e);
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
