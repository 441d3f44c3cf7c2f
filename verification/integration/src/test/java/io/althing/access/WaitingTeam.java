package io.althing.access;

import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lets the team `shop` wait in blocking calls while the victim works. No call may wake, and no
/// response of Consul may change in any byte, including its index. Each call is also made with the
/// victim's names, and must then be refused or keep waiting. `team-waits.txt` has the script.
final class WaitingTeam implements AutoCloseable {
    private static final Client SHOP = Client.SHOP_WRITER;
    private static final Pattern INDEX = Pattern.compile("(?i)x-consul-index=\\[(\\d+)");

    /// Streams send these messages at fixed intervals.
    private static final Pattern HEARTBEAT = Pattern.compile("\\{(\"revision\":\"\\d+\")?}");

    /// The shortest timeout of the calls is 30 s. A call that returns so late was not woken.
    private static final Duration TIMEOUT = Duration.ofSeconds(29);

    /// @param woken completes with the response, or with an empty text after a timeout or a due refusal
    private record Call(String request, CompletableFuture<String> woken) {}

    private final TeamRun run;
    private final SecuredCluster cluster;
    private final Wires wires;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Call> calls = new ArrayList<>();
    private final List<Wire.WithEvents> subscribers = new ArrayList<>();
    private final Map<String, String> consulResponses = new LinkedHashMap<>();

    WaitingTeam(TeamRun run, SecuredCluster cluster, Wires wires) {
        this.run = run;
        this.cluster = cluster;
        this.wires = wires;
    }

    void run(List<TeamRequest> script, Victim victim) throws Exception {
        List<TeamRequest> changes = ofKind(script, "", "soon");
        changes.forEach(line -> sendOwn(line, SHOP, "shop"));
        List<TeamRequest> blocking = ofKind(script, "waits", "streams", "listens");
        for (TeamRequest line : blocking) {
            begin(line, "shop");
        }
        var ownCalls = List.copyOf(calls);
        for (TeamRequest line : blocking) {
            // Without a name, or with a variable of the victim, this would be the same call or a malformed one.
            if (line.template().contains("TEAM") && !line.template().contains("$")) {
                begin(line, victim.word);
            }
        }
        for (TeamRequest line : consulReads(script)) {
            String foreign = run.expand(line.of(victim.word));
            beginConsulQuery(run.expand(line.of("shop")));
            beginConsulQuery(foreign);
            beginConsulQuery(foreign.replace(victim.word, victim.word.toUpperCase(Locale.ROOT)));
        }

        for (TeamRequest line : ofKind(script, "", "soon", "last")) {
            sendOwn(line, victim.client, victim.word);
        }
        changedConsulReads().forEach(request -> run.faults.add("the victim changes the response to " + request));
        calls.stream()
                .filter(call -> !call.woken.getNow("").isEmpty())
                .forEach(call ->
                        run.faults.add("the victim wakes %s: %.300s".formatted(call.request, call.woken.join())));

        // A call that nothing can wake would prove nothing.
        ofKind(script, "last").forEach(line -> sendOwn(line, SHOP, "shop"));
        List<String> changed = changedConsulReads();
        for (Call call : calls) {
            boolean isDue = ownCalls.contains(call) || changed.contains(call.request);
            if (isDue && !Polling.isTrueWithin(Duration.ofSeconds(10), call.woken::isDone)) {
                run.faults.add("the team's own change does not wake " + call.request);
            }
        }
    }

    private void sendOwn(TeamRequest line, Client client, String word) {
        Wire.Reply reply = run.sendOwn("", line, client, word);
        if (!reply.isOk()) {
            run.faults.add("%s fails: %.400s".formatted(line.of(word), reply.text()));
        }
    }

    private static List<TeamRequest> ofKind(List<TeamRequest> script, String... kinds) {
        return script.stream()
                .filter(line -> List.of(kinds).contains(line.kind()))
                .toList();
    }

    /// Returns the reads of the script, and all of Consul's reads in the matrix.
    private static List<TeamRequest> consulReads(List<TeamRequest> script) throws IOException {
        return Stream.concat(ofKind(script, "reads").stream(), TeamRequest.read("access-matrix.txt").stream())
                .filter(line -> line.template().matches("GET /v1/(?!acl|operator).*"))
                .toList();
    }

    /// @param team the team whose names the call has
    private void begin(TeamRequest line, String team) throws Exception {
        String request = run.expand(line.of(team));
        Callable<Wire.Reply> response = switch (line.kind()) {
            case "waits" -> () -> run.send(wires, line.protocol(), request, SHOP);
            case "listens" -> connect(line.protocol()).subscribe(request, SHOP);
            default ->
                wires.of(line.protocol(), request) instanceof GrpcWire grpc
                        ? openStream(grpc, request)
                        : openHttpStream(line.protocol(), request);
        };
        boolean mayBeRefused = !team.equals("shop");
        begin(request, () -> {
            Wire.Reply reply = response.call();
            return mayBeRefused && !reply.isOk() ? "" : "response " + reply.text();
        });
    }

    /// Each subscription has a connection of its own, so that an event shows which one has woken.
    private Wire.WithEvents connect(String protocol) {
        Wire.WithEvents wire = switch (protocol) {
            case "nacos" -> new NacosWire(cluster);
            case "zookeeper" -> new ZooKeeperWire(cluster.port(protocol));
            case "redis" -> new SubscriberWire(cluster.port(protocol));
            default -> throw new AssertionError(protocol + " sends no events");
        };
        subscribers.add(wire);
        return wire;
    }

    private static Callable<Wire.Reply> openStream(GrpcWire grpc, String request) throws Exception {
        GrpcWire.Call stream = grpc.open(request, SHOP);
        Wire.Reply first = stream.next();
        return () -> {
            Wire.Reply message = first.isOk() ? stream.next() : first;
            while (HEARTBEAT.matcher(message.text()).matches()) {
                message = stream.next();
            }
            return message;
        };
    }

    private Callable<Wire.Reply> openHttpStream(String protocol, String request) throws Exception {
        var target = URI.create("http://127.0.0.1:" + cluster.port(protocol) + request.split(" ", 2)[1]);
        var watch = HttpRequest.newBuilder(target)
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + cluster.token(SHOP))
                .build();
        var response = http.send(watch, HttpResponse.BodyHandlers.ofLines());
        var events = response.body().iterator();
        String first = events.next();
        return () -> response.statusCode() == 200 ? new Wire.Reply(true, events.next()) : new Wire.Reply(false, first);
    }

    private void beginConsulQuery(String request) {
        String response = readConsul(request);
        Matcher index = INDEX.matcher(response);
        if (index.find() && consulResponses.put(request, response) == null) {
            String blocking = request + (request.contains("?") ? "&" : "?") + "wait=50s&index=" + index.group(1);
            begin(request, () -> "response " + readConsul(blocking));
        }
    }

    private String readConsul(String request) {
        return run.send(wires, "consul", request, SHOP).text().replaceAll("(?i)\\bdate=\\[[^\\]]*", "");
    }

    private List<String> changedConsulReads() {
        return consulResponses.keySet().stream()
                .filter(request -> !readConsul(request).equals(consulResponses.get(request)))
                .toList();
    }

    private void begin(String request, Callable<String> response) {
        var call = new Call(request, new CompletableFuture<>());
        calls.add(call);
        long beginNanos = System.nanoTime();
        Thread.startVirtualThread(() -> {
            try {
                String text = response.call();
                call.woken.complete(System.nanoTime() - beginNanos < TIMEOUT.toNanos() ? text : "");
            } catch (Exception e) {
                call.woken.complete(System.nanoTime() - beginNanos < TIMEOUT.toNanos() ? e.toString() : "");
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (Wire.WithEvents each : subscribers) {
            each.close();
        }
        http.shutdownNow();
    }
}
