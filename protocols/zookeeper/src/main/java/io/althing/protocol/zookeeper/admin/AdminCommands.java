package io.althing.protocol.zookeeper.admin;

import io.althing.format.json.JsonTrees;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.zookeeper.connection.ConnectionEnvironment;
import io.althing.protocol.zookeeper.connection.ConnectionState;
import io.althing.raft.RaftRole;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP commands of ZooKeeper's admin server, which respond in JSON. A command is
/// enabled if the equivalent four-letter word is enabled.
///
/// @param textCommands decides which four-letter words are enabled
public record AdminCommands(ConnectionEnvironment environment, TextCommands textCommands) {
    public static final String PATH = "/commands";

    /// Maps the name of each HTTP command to the equivalent four-letter word.
    private static final Map<String, String> WORDS = new TreeMap<>(Map.of(
            "connections", "cons",
            "is_read_only", "isro",
            "leader", "isro",
            "monitor", "mntr",
            "ruok", "ruok",
            "server_stats", "srvr",
            "stats", "stat",
            "watch_summary", "wchs",
            "watches", "wchc"));

    /// Responds to `/commands/NAME`, where `NAME` is the name of a command or its four-letter word.
    public void respond(HttpExchange http, Caller caller) {
        String path = http.request().uri().split("\\?", 2)[0];
        String asked = path.substring(Math.min(path.length(), PATH.length() + 1));
        String name = WORDS.entrySet().stream()
                .filter(each -> each.getValue().equals(asked))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(asked);
        String word = WORDS.get(name);
        if (asked.isEmpty()) {
            respond(http, HttpResponseStatus.OK, Map.of("commands", WORDS.keySet()));
        } else if (word == null) {
            respond(http, HttpResponseStatus.NOT_FOUND, Map.of("command", asked, "error", "there is no such command"));
        } else if (!textCommands.isAllowed(word)) {
            respond(
                    http,
                    HttpResponseStatus.FORBIDDEN,
                    Map.of("command", name, "error", "add " + word + " to --zookeeper-four-letter-words"));
        } else if (!environment
                .authentication()
                .admits(TextCommands.ACCESS.getOrDefault(word, RouteAccess.ROOT), caller)) {
            respond(
                    http,
                    HttpResponseStatus.FORBIDDEN,
                    Map.of("command", name, "error", "this needs the role root: send root:PASSWORD as Authorization"));
        } else if (!word.equals("ruok") && !ServerFigures.isServing(environment)) {
            // ZooKeeper sends this error with the status 200.
            respond(http, HttpResponseStatus.OK, Map.of("command", name, "error", ServerFigures.NOT_SERVING));
        } else {
            // The client port has other event loops than the connections whose state is read.
            Background.logFailure(environment
                    .eventLoop()
                    .read(() -> values(name))
                    .whenComplete((found, failure) -> {
                        var values = new LinkedHashMap<String, @Nullable Object>();
                        values.put("command", name);
                        values.put(
                                "error", failure == null ? null : RequestErrors.plainText(RequestErrors.of(failure)));
                        values.putAll(failure == null ? found : Map.of());
                        respond(http, HttpResponseStatus.OK, values);
                    }));
        }
    }

    private CompletableFuture<Map<String, Object>> values(String name) {
        return switch (name) {
            case "monitor" -> ServerFigures.all(environment);
            case "stats", "server_stats" ->
                ServerFigures.all(environment)
                        .thenApply(
                                figures -> Map.of("server_stats", figures, "node_count", figures.get("znode_count")));
            default -> CompletableFuture.completedFuture(valuesWithoutTree(name));
        };
    }

    private Map<String, Object> valuesWithoutTree(String name) {
        return switch (name) {
            case "is_read_only" ->
                Map.of("read_only", environment.readOnlyMode().isOn());
            case "leader" -> Map.of("is_leader", environment.member().status().role() == RaftRole.LEADER);
            case "connections" -> Map.of("connections", connections());
            case "watch_summary" ->
                Map.of(
                        "num_paths", environment.watches().pathCount(),
                        "num_total_watches", environment.watches().count());
            case "watches" -> {
                var paths = new LinkedHashMap<String, Object>();
                environment
                        .connections()
                        .states()
                        .forEach(state ->
                                paths.put("0x" + Long.toHexString(state.session()), List.copyOf(state.watchedPaths())));
                yield Map.of("session_id_to_watched_paths", paths);
            }
            default -> Map.of();
        };
    }

    private List<Map<String, Object>> connections() {
        return environment.connections().states().stream()
                .map(AdminCommands::connection)
                .toList();
    }

    private static Map<String, Object> connection(ConnectionState state) {
        var values = new LinkedHashMap<String, Object>();
        values.put("remote_socket_address", state.address());
        values.put("session_id", state.session());
        values.put("session_timeout", state.timeoutMillis());
        values.put("outstanding_requests", state.queued());
        values.put("packets_received", state.counts().receivedCount());
        values.put("packets_sent", state.counts().sentCount());
        values.put("min_latency", state.counts().minMillis());
        values.put("avg_latency", state.counts().averageMillis());
        values.put("max_latency", state.counts().maxMillis());
        return values;
    }

    private static void respond(HttpExchange http, HttpResponseStatus status, Map<String, ?> values) {
        http.respondJson(status.code(), JsonTrees.write(values, true) + "\n");
    }
}
