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

/// The members of the cluster, as one HTTP server. Stays with one member until it fails.
final class Servers {
    /// For requests that do not wait for a change.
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

    Servers(List<URI> members) {
        this(members, "");
    }

    /// @param ownToken shows members that a registration comes through this agent; empty for none
    Servers(List<URI> members, String ownToken) {
        this.ownToken = ownToken;
        this.members = members;
    }

    /// Reads from any member that responds.
    ServerResponse get(String uri, String token, Duration timeout) throws IOException {
        return send("GET", uri, token, new byte[0], timeout);
    }

    /// As [#get], for a query that may wait for a change. Moves to another member when a probe fails.
    ///
    /// @param onConfirmed gets the times of probes at which its member served and had not responded to it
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

    /// Asks the members with open queries whether they serve. A query cannot tell a member that has
    /// nothing new from one that is frozen or cut off.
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

    /// Sends a request. One that may have changed something is not sent again.
    ///
    /// @param uri path and query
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
                // A member without a leader: another one may have one.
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
        // Not resolved: a path that begins with two slashes would name another host.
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
            throw new IOException("the member does not serve", e);
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
