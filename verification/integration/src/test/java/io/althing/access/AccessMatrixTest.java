package io.althing.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.store.StoreSnapshot;
import io.althing.store.encoding.KeyspaceId;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends a request to every route that a member declares: first as three callers without the right
/// to it, who must read, change and learn nothing, and then as the victim, for whom it must work.
/// The requests are in `access-matrix.txt`, which also describes their form.
@Tag("extended")
class AccessMatrixTest {
    private static final int SAFE_TTL_SECONDS = 600;
    private static final Pattern MARKER = Pattern.compile("hidden[a-z]*");
    private static final Pattern ENCODED = Pattern.compile("[A-Za-z0-9+/_-]{8,}");
    static final Pattern LINE = Pattern.compile("(?:\\((\\w+)(?: ([^)]+))?\\) )?(.*?)(?: => (\\w+)=(.*))?");
    private static final List<String> PROTOCOLS = List.of(
            "etcd",
            "native",
            "spring",
            "consul",
            "dns",
            "kubernetes",
            "apollo",
            "nacos",
            "rocketmq",
            "seata",
            "terraform",
            "redis",
            "zookeeper");

    private SecuredCluster cluster;
    private Wires wires;
    private List<DeclaredRoute> routes;

    private final Map<String, String> variables = new HashMap<>();
    private final Set<DeclaredRoute> tried = new HashSet<>();
    private final List<String> faults = new ArrayList<>();

    /// @param kind empty, or the word in brackets
    /// @param failure what the victim's response contains if the request cannot succeed
    private record Step(String protocol, Wire wire, DeclaredRoute route, String kind, String failure, String request) {
        boolean mayUse(Client client) {
            return switch (route.access()) {
                case PUBLIC, FILTERED -> !kind.equals("closed");
                case USER ->
                    client != Client.ANONYMOUS && Set.of("open", "lists", "own").contains(kind);
                case ADMINISTRATOR, ROOT -> false;
            };
        }

        boolean mustNameMore() {
            return kind.equals("lists") || kind.isEmpty() && route.access() == RouteAccess.FILTERED;
        }
    }

    @BeforeEach
    void start() throws IOException {
        cluster = new SecuredCluster();
        wires = new Wires(cluster);
        routes = cluster.members.server(0).routes();
        variables.put(
                "member",
                Long.toUnsignedString(cluster.members.member(0).status().memberId()));
        Instant later = Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS);
        variables.put("later", Long.toString(later.toEpochMilli()));
        variables.put("timestamp", later.toString());
        variables.put(
                "hexmember", Long.toHexString(cluster.members.member(0).status().memberId()));
    }

    @AfterEach
    void stop() throws IOException {
        wires.close();
        cluster.close();
    }

    @Test
    void noRouteReadsChangesOrNamesWhatBelongsToAnotherUser() throws Exception {
        String protocol = "";
        for (String line : lines("access-matrix.txt")) {
            if (line.startsWith("[")) {
                if (protocol.equals("nacos")) {
                    wires.nacos.endRegistrations();
                }
                checkThatNoTimerRuns(protocol);
                protocol = line.substring(1, line.length() - 1);
                admitAllBut(protocol);

            } else {
                run(protocol, line);
            }
        }
        NacosWire.OF_CONNECTION.forEach(name -> tried.add(Wire.named(name, routes)));
        routes.stream()
                .filter(route -> !tried.contains(route))
                .forEach(route -> faults.add("access-matrix.txt has no request for " + route));
        for (var opCode : OpCode.class.getFields()) {
            Wire.named("opcode " + opCode.getInt(null), routes);
        }

        assertThat(faults.size()).as(String.join("\n", faults)).isZero();
    }

    /// On a slow machine, such a timer would change rows during a later request of another client.
    private void checkThatNoTimerRuns(String protocol) {
        cluster.store().leases().stream()
                .filter(lease -> lease.ttlSeconds() >= NacosWire.TTL_SECONDS && lease.ttlSeconds() < SAFE_TTL_SECONDS)
                .forEach(lease -> faults.add("[" + protocol + "] leaves a timer of " + lease.ttlSeconds() + " s"));
    }

    static List<String> lines(String file) throws IOException {
        try (var in = AccessMatrixTest.class.getResourceAsStream("/" + file)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    /// A protocol must stay closed while all others are open. The server's own pages use several.
    private void admitAllBut(String protocol) {
        for (String each : PROTOCOLS) {
            cluster.admit(each, each.equals(protocol) || protocol.equals("server") ? "" : "root");
        }
    }

    private void run(String protocol, String line) throws Exception {
        Matcher parts = LINE.matcher(line);
        assertThat(parts.matches()).isTrue();
        String request = Wires.expand(parts.group(3), variables);
        Wire wire = wires.of(protocol, request);
        String kind = parts.group(1) == null ? "" : parts.group(1);
        // The ports of Kubernetes and Apollo have paths that others have, too.
        List<DeclaredRoute> own = routes.stream()
                .filter(route -> route.protocol().equals("kubernetes") == protocol.equals("kubernetes"))
                .filter(route -> !route.protocol().equals("apollo") || protocol.equals("apollo"))
                .toList();
        var step = new Step(protocol, wire, wire.route(request, own), kind, parts.group(2), request);
        tried.add(step.route);
        attack(step);
        Wire.Reply reply = send(step, Client.VICTIM);
        if (step.failure == null ? !reply.isOk() : !reply.text().contains(step.failure)) {
            fault(step, Client.VICTIM, "fails", reply.text());
        } else if (step.mustNameMore() && named(step, reply).isEmpty()) {
            fault(step, Client.VICTIM, "shows no marker, so it proves nothing", reply.text());
        }
        if (parts.group(4) != null) {
            Matcher value = Pattern.compile(parts.group(5)).matcher(reply.text());
            variables.put(parts.group(4), value.find() ? value.group(1) : "0");
        }
        if (kind.equals("admitted")) {
            cluster.admit(protocol, "root");
            Wire.Reply anonymous = wire.send(request, Client.ANONYMOUS);
            if (!anonymous.isOk()) {
                fault(step, Client.ANONYMOUS, "fails although the protocol admits it", anonymous.text());
            }
            cluster.admit(protocol, "");
            wires.zooKeeper.disconnect(Client.ANONYMOUS);
        }
    }

    private void attack(Step step) throws Exception {
        for (Client client : List.of(Client.ANONYMOUS, Client.WITHOUT_RIGHTS, Client.OTHER_TEAM)) {
            Attempt attempt = attempt(step, client);
            Wire.Reply reply = attempt.reply;
            if (reply.isOk() && !step.mayUse(client)) {
                fault(step, client, "succeeds", reply.text());
            }
            if (!named(step, reply).isEmpty()) {
                fault(step, client, "names " + named(step, reply), reply.text());
            }
            for (int repeat = 0; repeat < 3 && attempt.keepsOtherState && isBackgroundWork(attempt.rows); repeat++) {
                attempt = attempt(step, client);
            }
            if (!attempt.rows.isEmpty() || !attempt.keepsOtherState) {
                fault(step, client, "changes the state", attempt.rows.toString());
            }
        }
    }

    /// @param rows the rows that have changed during a request
    /// @param keepsOtherState whether the state beside the rows is the same as before the request
    private record Attempt(Wire.Reply reply, List<String> rows, boolean keepsOtherState) {}

    /// Each attempt is prepared anew, because a request can end ZooKeeper's connection. The session of
    /// the next connection would then count as a change by the request.
    private Attempt attempt(Step step, Client client) throws IOException {
        prepare(step, client);
        long revision = cluster.store().revision();
        String before = stateBesideRows(step);
        Wire.Reply reply = reply(step, client);
        List<String> rows = changesAfter(revision, step.kind.equals("own"));
        return new Attempt(reply, rows, before.equals(stateBesideRows(step)));
    }

    private Wire.Reply send(Step step, Client client) throws Exception {
        prepare(step, client);
        Wire.Reply reply = reply(step, client);
        prepare(step, Client.ANONYMOUS);
        return reply;
    }

    /// Controllers go on with the victim's messages and transactions at any time. A change of such
    /// rows counts if it comes again with each repetition of the request.
    private static boolean isBackgroundWork(List<String> changes) {
        return !changes.isEmpty()
                && changes.stream()
                        .allMatch(row -> row.startsWith(MessagingModule.NUMBER + " ")
                                || row.startsWith(TaskModule.NUMBER + " ")
                                || row.startsWith(TransactionsModule.NUMBER + " "));
    }

    /// One broken request must not hide the faults of the others.
    private Wire.Reply reply(Step step, Client client) {
        try {
            Wire.Reply reply = step.wire.send(step.request, client);
            if (reply.text().equals(GrpcWire.NO_RESPONSE)) {
                fault(step, client, "gets no response", "");
            }
            return reply;
        } catch (Exception e) {
            fault(step, client, "breaks", e.toString());
            return new Wire.Reply(false, "");
        }
    }

    private void prepare(Step step, Client client) throws IOException {
        if (!step.wire.equals(wires.zooKeeper)) {
            // The member would close it while it is idle.
            wires.zooKeeper.disconnect(Client.ANONYMOUS);
        }
        if (!step.wire.hasLogin()) {
            cluster.admit(step.protocol, client.role());
        } else if (step.wire.equals(wires.zooKeeper)) {
            wires.zooKeeper.connect(client);
        }
    }

    /// Returns the markers of a reply that its request does not have.
    private static Set<String> named(Step step, Wire.Reply reply) {
        Set<String> sent = markers(step.request);
        Set<String> received = markers(reply.text());
        received.removeIf(marker -> sent.stream().anyMatch(marker::startsWith));
        return received;
    }

    /// Also finds those in Base64, such as in bytes and page tokens.
    private static Set<String> markers(String text) {
        var all = new StringBuilder(text);
        ENCODED.matcher(text).results().forEach(match -> {
            String encoded = match.group().replace('-', '+').replace('_', '/');
            String whole = encoded.substring(0, encoded.length() - (encoded.length() % 4 == 1 ? 1 : 0));
            all.append(' ').append(new String(Base64.getDecoder().decode(whole), ISO_8859_1));
        });
        var found = new TreeSet<String>();
        // The API has a field of this name.
        MARKER.matcher(all.toString().replaceAll("isHidden\\b|is_hidden\\b", "").toLowerCase(Locale.ROOT))
                .results()
                .forEach(match -> found.add(match.group()));
        return found;
    }

    /// Users, roles, members, alarms, history and leases.
    private String stateBesideRows(Step step) {
        var store = cluster.store();
        return List.of(
                        store.auth().revision(),
                        store.auth().isEnabled(),
                        store.membership(),
                        store.alarms(),
                        store.compactedRevision(),
                        // Those of consumers are short, and end by themselves.
                        step.kind.equals("own")
                                ? 0
                                : store.leases().stream()
                                        .filter(lease -> lease.ttl().toSeconds() >= 45)
                                        .count())
                .toString();
    }

    /// Returns the rows of all keyspaces that were written or deleted after a revision.
    ///
    /// @param isOwnAllowed whether only rows with a marker count
    private List<String> changesAfter(long revision, boolean isOwnAllowed) throws IOException {
        List<String> changes = new ArrayList<>();
        if (cluster.store().revision() == revision) {
            return changes;
        }
        try (StoreSnapshot snapshot = cluster.store().snapshot()) {
            for (int keyspace : Stream.concat(Stream.of(KeyspaceId.CLIENTS), snapshot.modules().stream())
                    .toList()) {
                snapshot.versions(keyspace, (pair, _) -> {
                    String row = keyspace + " " + pair.key() + " = " + pair.value();
                    // Members report later which files they have sent, and keep their own nodes in the registry.
                    boolean isReport = keyspace == ConfigModule.NUMBER
                            && pair.key().toString().contains(".0.0.1");
                    boolean needsMarker = isOwnAllowed || keyspace == RegistryModule.NUMBER;
                    if (pair.modRevision() > revision && !isReport && (!needsMarker || row.contains("hidden"))) {
                        changes.add(row);
                    }
                });
            }
        }
        return changes;
    }

    private void fault(Step step, Client client, String what, String detail) {
        String shown =
                detail.replaceFirst("^\\{.*null=\\[(HTTP[^\\]]*).*\n", "$1 ").replaceAll("\\p{Cntrl}", " ");
        faults.add(
                step.request + " as " + client + " " + what + ": " + shown.substring(0, Math.min(300, shown.length())));
    }
}
