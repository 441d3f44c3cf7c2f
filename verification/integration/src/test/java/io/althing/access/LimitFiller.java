package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lets the team `shop` reach limits during a [TeamRun]. A limit that it fails to reach is a fault.
final class LimitFiller implements AutoCloseable {

    /// The quotas are small, so that a test can fill them.
    static final List<String> FLAGS = List.of("--feature-quota-bytes=audit=1000000,consul=2000000,keys=150000");

    private static final int REQUESTS_MAX = 20_000;
    private static final Pattern LINE = Pattern.compile("(\\S+) (fill|exceed) (\\w+) (.*?)(?: ~ (.*))?");

    private final SecuredCluster cluster;
    private final Wires wires;
    private final List<String> faults;

    /// The lines of `team-limits.txt` that have not run yet, by the headings of their sections.
    private final Map<String, List<MatchResult>> sections = new LinkedHashMap<>();

    private final Map<String, String> variables = new HashMap<>();
    private final List<GrpcWire.Call> openCalls = new ArrayList<>();
    private final List<RespClient> connections = new ArrayList<>();
    private int number;

    LimitFiller(SecuredCluster cluster, Wires wires, List<String> faults) throws IOException {
        this.cluster = cluster;
        this.wires = wires;
        this.faults = faults;
        variables.put("text", "x".repeat(4_000));
        String heading = "";
        for (String line : AccessMatrixTest.lines("team-limits.txt")) {
            if (line.startsWith("[")) {
                heading = line.substring(1, line.length() - 1);
            } else if (!line.matches("\\S+ test \\S+")) {
                Matcher parts = LINE.matcher(line);
                assertThat(parts.matches()).as(line).isTrue();
                sections.computeIfAbsent(heading, _ -> new ArrayList<>()).add(parts);
            }
        }
    }

    /// Fills the limits that concern a request of `bank`, and then runs that request. Bounded lists
    /// are filled again afterwards, which would displace the new entry of `bank`.
    void fillAround(TeamRequest line, Runnable request) {
        List<MatchResult> due = List.copyOf(sections.keySet()).stream()
                .filter(line.template()::startsWith)
                .flatMap(heading -> sections.remove(heading).stream())
                .toList();
        due.forEach(this::run);
        request.run();
        due.stream().filter(each -> each.group(2).equals("exceed")).forEach(this::run);
    }

    void reportUnused() {
        sections.keySet().forEach(heading -> faults.add("no request of the script begins with " + heading));
    }

    private void run(MatchResult line) {
        String verb = line.group(2);
        int times = verb.equals("fill") ? REQUESTS_MAX : valueOf(line.group(1)) + 1;
        Wire.Reply reply = new Wire.Reply(true, "");
        for (int i = 0; i < times && reply.isOk(); i++) {
            variables.put("n", Integer.toString(++number));
            variables.put("deadline", Long.toString(System.currentTimeMillis() + 110_000));
            for (String request : line.group(4).split(" && ", -1)) {
                reply = reply.isOk() ? send(line.group(3), request) : reply;
            }
        }
        boolean isReached = verb.equals("fill") ? !reply.isOk() && reply.text().contains(line.group(5)) : reply.isOk();
        if (!isReached) {
            faults.add("shop does not reach " + line.group(1) + ": " + reply.text());
        }
    }

    private static int valueOf(String constant) {
        try {
            int dot = constant.lastIndexOf('.');
            Field field = Class.forName("io.althing." + constant.substring(0, dot))
                    .getDeclaredField(constant.substring(dot + 1));
            field.setAccessible(true);
            return field.getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(constant, e);
        }
    }

    private Wire.Reply send(String protocol, String template) {
        String[] parts = template.split(" => ", 2);
        String request = Wires.expand(parts[0], variables);
        try {
            Wire.Reply reply = wires.of(protocol, request).send(request, Client.SHOP_ADMIN);
            if (parts.length == 2 && reply.isOk()) {
                variables.put(parts[1], reply.text().replaceFirst(".*?\"" + parts[1] + "\":\"?(\\d+).*", "$1"));
            }
            return reply;
        } catch (Exception e) {
            throw new AssertionError(template, e);
        }
    }

    /// Lowers each limit of the team in turn, and sends requests until that limit refuses one. All
    /// limits stay low, and the team keeps what it holds, until the next call.
    void exceedOwnLimits() throws IOException {
        cluster.token(Client.SHOP_ADMIN);
        close();
        var none = Stream.of(UserLimit.values())
                .map(each -> UserLimits.of(each, Integer.MAX_VALUE))
                .reduce(UserLimits.NONE, UserLimits::with);
        cluster.change(new AuthChange.LimitRole("shop:team", none));
        // A rate would refuse the requests that must reach the other limits.
        Comparator<UserLimit> ratesLast =
                Comparator.comparing(each -> each.label().endsWith("per-second"));
        for (UserLimit limit : Stream.of(UserLimit.values()).sorted(ratesLast).toList()) {
            cluster.change(new AuthChange.LimitRole("shop:team", UserLimits.of(limit, 2)));
            if (!Polling.isTrueWithin(
                    Duration.ofSeconds(30),
                    Duration.ofMillis(1),
                    () -> use(limit).contains(limit.label()))) {
                throw new AssertionError("shop does not reach its limit " + limit.label());
            }
        }
    }

    /// Uses more of a limit, and returns the responses so far.
    private String use(UserLimit limit) {
        try {
            return switch (limit) {
                case STORED_BYTES, REQUESTS_PER_SECOND, BYTES_PER_SECOND -> open("KV/Put {key:<shop/key>}");
                case WATCHES -> open("Watch/Watch {create_request:{key:<shop/key>}}");
                case CONNECTIONS -> {
                    connections.add(new RespClient(cluster.port("redis")));
                    String login = connections.getLast().call("AUTH", Client.SHOP_ADMIN.user, Client.PASSWORD);
                    yield login.equals("+OK") ? connections.getLast().call("GET", "shop:key") : login;
                }
            };
        } catch (Exception e) {
            throw new AssertionError(limit.label(), e);
        }
    }

    private String open(String request) throws Exception {
        openCalls.add(((GrpcWire) wires.of("etcd", request)).open(Wires.expand(request, variables), Client.SHOP_ADMIN));
        return openCalls.stream().map(GrpcWire.Call::replies).toList().toString();
    }

    @Override
    public void close() throws IOException {
        openCalls.forEach(GrpcWire.Call::close);
        openCalls.clear();
        while (!connections.isEmpty()) {
            connections.removeLast().close();
        }
    }
}
