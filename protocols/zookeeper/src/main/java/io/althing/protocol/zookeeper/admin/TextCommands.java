package io.althing.protocol.zookeeper.admin;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.node.Member;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.zookeeper.connection.ConnectionEnvironment;
import io.althing.protocol.zookeeper.connection.ConnectionState;
import io.althing.protocol.zookeeper.connection.RequestCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Responds to four-letter words such as `ruok`, which operators and health checks send instead of
/// a first frame. Runs on the event loop of the connections.
///
/// @param allowed the enabled words; `*` enables all
/// @param listenUrls the listen URLs, whose ports `conf` prints
/// @param sessionTimeoutMin the shortest session timeout, which `conf` prints
/// @param sessionTimeoutMax the longest session timeout, which `conf` prints
public record TextCommands(
        Set<String> allowed, List<ListenUrl> listenUrls, Duration sessionTimeoutMin, Duration sessionTimeoutMax) {
    /// Maps each known word to the access that it requires. Words that reveal nodes or sessions, or
    /// reset counters, require the role root.
    public static final Map<String, RouteAccess> ACCESS = Stream.concat(
                    Stream.of("conf", "dirs", "envi", "gtmk", "isro", "mntr", "ruok", "srvr", "stat", "wchs")
                            .map(word -> Map.entry(word, RouteAccess.PUBLIC)),
                    Stream.of("cons", "crst", "dump", "srst", "wchc", "wchp")
                            .map(word -> Map.entry(word, RouteAccess.ROOT)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /// The words that are answered even while the member cannot serve clients.
    private static final Set<String> WITHOUT_STATE = Set.of("envi", "gtmk", "ruok");

    /// The response to `gtmk`: ZooKeeper's default trace mask, which has no effect here.
    private static final String TRACE_MASK = "306";

    /// Returns the response to a four-letter word, or an empty string if the word is unknown.
    public CompletableFuture<String> respond(
            ConnectionEnvironment environment, ConnectionState asking, String word, Predicate<RouteAccess> isAdmitted) {
        String refusal = refusal(environment, word, isAdmitted);
        return refusal != null
                ? CompletableFuture.completedFuture(refusal)
                : switch (word) {
                    case "dump" -> dump(environment, asking);
                    case "mntr" -> ServerFigures.all(environment).thenApply(TextCommands::monitor);
                    case "srvr" -> server(environment, version());
                    case "stat" ->
                        server(environment, version() + "Clients:\n" + connections(environment, asking, false) + "\n");
                    default -> CompletableFuture.completedFuture(respondWithoutTree(environment, asking, word));
                };
    }

    /// Returns the response to a word that is not executed, or null if the word is executed.
    private @Nullable String refusal(
            ConnectionEnvironment environment, String word, Predicate<RouteAccess> isAdmitted) {
        RouteAccess access = ACCESS.get(word);
        if (access == null) {
            return "";
        }
        if (!isAllowed(word)) {
            return word + " is not executed because it is not in the whitelist.\n";
        }
        if (!isAdmitted.test(access)) {
            return word + " is not executed because authentication is on and it needs the role root.\n";
        }
        if (!ServerFigures.isServing(environment) && !WITHOUT_STATE.contains(word)) {
            return word.equals("isro") ? "null" : ServerFigures.NOT_SERVING + "\n";
        }
        return null;
    }

    private String respondWithoutTree(ConnectionEnvironment environment, ConnectionState asking, String word) {
        return switch (word) {
            case "conf" -> configuration(environment.member());
            case "cons" -> connections(environment, asking, true);
            case "crst" -> {
                environment
                        .connections()
                        .states()
                        .forEach(state -> state.counts().reset());
                yield "Connection stats reset.\n";
            }
            case "dirs" ->
                "datadir_size: " + environment.member().store().size().fileBytes() + "\nlogdir_size: "
                        + environment
                                .member()
                                .condition()
                                .disk()
                                .journalFileBytes
                                .get() + "\n";
            case "envi" -> environmentText();
            case "gtmk" -> TRACE_MASK;
            case "isro" -> environment.readOnlyMode().isOn() ? "ro" : "rw";

            case "ruok" -> "imok";
            case "srst" -> {
                environment.counts().reset();
                yield "Server stats reset.\n";
            }
            case "wchc" -> watchesBySession(environment);
            case "wchp" -> watchesByPath(environment);
            default -> watchSummary(environment);
        };
    }

    boolean isAllowed(String word) {
        return allowed.contains("*") || allowed.contains(word);
    }

    /// Returns the version line of `srvr` and `stat`. Clients require a build date in it, and the
    /// Go client parses only the date format of older ZooKeeper versions. The date is fixed,
    /// because builds are reproducible.
    private static String version() {
        return "Zookeeper version: " + ServerFigures.VERSION + ", built on 01/01/2026 00:00 GMT\n";
    }

    private static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    private String configuration(Member member) {
        String ports = listenUrls.stream()
                .map(url -> (url.isEncrypted() ? "secureClientPort=" : "clientPort=")
                        + url.address().getPort() + "\n")
                .collect(Collectors.joining());
        return ports + "minSessionTimeout=" + sessionTimeoutMin.toMillis()
                + "\nmaxSessionTimeout=" + sessionTimeoutMax.toMillis()
                + "\nserverId=" + Long.toUnsignedString(member.status().memberId())
                + "\npeerType=" + (member.isLearner() ? 1 : 0) + "\n";
    }

    private static String environmentText() {
        var text = new StringBuilder("Environment:\nzookeeper.version=" + ServerFigures.VERSION + "\n");
        for (String name : List.of("java.version", "java.vendor", "os.name", "os.arch", "os.version")) {
            text.append(name).append('=').append(System.getProperty(name)).append('\n');
        }
        return text.toString();
    }

    private static CompletableFuture<String> server(ConnectionEnvironment environment, String heading) {
        RequestCounts counts = environment.counts();
        String traffic =
                "Latency min/avg/max: " + counts.minMillis() + "/" + counts.averageMillis() + "/" + counts.maxMillis()
                        + "\nReceived: " + counts.receivedCount()
                        + "\nSent: " + counts.sentCount()
                        + "\nConnections: " + environment.connections().states().size()
                        + "\nOutstanding: " + ServerFigures.outstanding(environment);
        String mode = ServerFigures.mode(environment);
        return environment.readLatest(tree -> heading + traffic + "\nZxid: " + hex(tree.zxid()) + "\nMode: " + mode
                + "\nNode count: " + ServerFigures.nodeCount(tree) + "\n");
    }

    private static String connections(ConnectionEnvironment environment, ConnectionState asking, boolean isDetailed) {
        var text = new StringBuilder();
        var states = new ArrayList<>(environment.connections().states());
        states.add(asking);
        for (ConnectionState state : states) {
            RequestCounts counts = state.counts();
            text.append(" /")
                    .append(state.address())
                    .append(state.isReading() ? "[1]" : "[0]")
                    .append("(queued=")
                    .append(state.queued());
            text.append(",recved=").append(counts.receivedCount());
            text.append(",sent=").append(counts.sentCount());
            if (isDetailed) {
                text.append(",sid=").append(hex(state.session()));
                text.append(",est=").append(state.establishedMillis());
                text.append(",to=").append(state.timeoutMillis());
                text.append(",minlat=").append(counts.minMillis());
                text.append(",avglat=").append(counts.averageMillis());
                text.append(",maxlat=").append(counts.maxMillis());
            }
            text.append(")\n");
        }
        return text.toString();
    }

    private static String monitor(Map<String, Object> figures) {
        var text = new StringBuilder();
        figures.forEach((name, value) ->
                text.append("zk_").append(name).append('\t').append(value).append('\n'));
        return text.toString();
    }

    private static CompletableFuture<String> dump(ConnectionEnvironment environment, ConnectionState asking) {
        String connections = connections(environment, asking, false);
        return environment.readLatest(tree -> sessions(tree) + "Connections dump:\n" + connections);
    }

    private static String sessions(ZnodeTree tree) {
        var sessions = tree.sessions();
        var text = new StringBuilder("SessionTracker dump:\nGlobal Sessions(" + sessions.size() + "):\n");
        sessions.forEach(session -> text.append(hex(session.attachment().session()))
                .append('\t')
                .append(session.timeoutMillis())
                .append("ms\n"));
        var owned = new TreeMap<Long, List<String>>();
        sessions.forEach(session -> {
            var paths = tree.ephemerals(session.attachment().session());
            if (!paths.isEmpty()) {
                owned.put(session.attachment().session(), paths);
            }
        });
        text.append("ephemeral nodes dump:\nSessions with Ephemerals (" + owned.size() + "):\n");
        owned.forEach((session, paths) -> append(text, hex(session), paths));

        return text.toString();
    }

    private static void append(StringBuilder text, String name, Iterable<String> values) {
        text.append(name).append('\n');
        values.forEach(value -> text.append('\t').append(value).append('\n'));
    }

    private static String watchSummary(ConnectionEnvironment environment) {
        long watching = environment.connections().states().stream()
                .filter(state -> !state.watchedPaths().isEmpty())
                .count();
        return watching + " connections watching " + environment.watches().pathCount() + " paths\nTotal watches:"
                + environment.watches().count() + "\n";
    }

    private static String watchesBySession(ConnectionEnvironment environment) {
        var text = new StringBuilder();
        for (ConnectionState state : environment.connections().states()) {
            if (!state.watchedPaths().isEmpty()) {
                append(text, hex(state.session()), state.watchedPaths());
            }
        }
        return text.toString();
    }

    private static String watchesByPath(ConnectionEnvironment environment) {
        var sessions = new TreeMap<String, Set<String>>();
        for (ConnectionState state : environment.connections().states()) {
            for (String path : state.watchedPaths()) {
                sessions.computeIfAbsent(path, _ -> new TreeSet<>()).add(hex(state.session()));
            }
        }
        var text = new StringBuilder();
        for (Map.Entry<String, Set<String>> each : sessions.entrySet()) {
            append(text, each.getKey(), each.getValue());
        }
        return text.toString();
    }
}
