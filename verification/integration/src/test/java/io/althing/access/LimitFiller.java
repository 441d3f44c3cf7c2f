package io.althing.access;

import io.althing.access.LimitRound.Step;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.state.Table;
import io.althing.store.memory.HeapShare;
import io.althing.store.share.FairSlots;
import io.althing.store.share.RoundRobinQueue;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs the steps of a [LimitRound]. It is a fault if a limit is not full both before and after the
/// requests of `bank`.
final class LimitFiller implements AutoCloseable {
    private static final int REQUESTS_MAX = 5_000;
    private static final int SENDERS = 16;
    private static final Duration WAIT = Duration.ofSeconds(Integer.getInteger("althing.wait", 180));
    private static final Pattern REPETITION = Pattern.compile("`(\\d+)(.)([^`]*)`");

    /// A check that a limit is full, which throws if it is not.
    private record Proof(Step step, Runnable check) {}

    private final TeamRun run;
    private final List<TeamRequest> script;
    private final SecuredCluster cluster;
    private final boolean hasShop;
    private final MemberParts parts;

    /// Each client has its own connections, because the requests of a connection keep their order.
    private final Map<Client, Wires> wires = new EnumMap<>(Client.class);

    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private final AtomicInteger number = new AtomicInteger();
    private final List<Proof> proofs = new ArrayList<>();
    private final List<Runnable> openRequestsOfBank = new ArrayList<>();
    private Congestion congestion;
    private int scriptPosition;

    LimitFiller(TeamRun run, List<TeamRequest> script, SecuredCluster cluster, boolean hasShop) throws IOException {
        this.run = run;
        this.script = script;
        this.cluster = cluster;
        this.hasShop = hasShop;
        this.parts = new MemberParts(cluster.members.server(0));
        this.congestion = new Congestion(cluster);
        for (Client client : List.of(Client.VICTIM, Client.BANK, Client.SHOP_ADMIN)) {
            wires.put(client, new Wires(cluster));
            cluster.token(client);
        }
        variables.put("member", "127.0.0.1:" + cluster.clientPort());
    }

    void run(Step step) {
        try {
            switch (step.verb()) {
                case "root" -> require(step, send(step, Client.VICTIM));
                case "bank" -> record(step, send(step, Client.BANK));
                case "await" -> await(() -> send(step, Client.BANK), step::accepts);
                case "begin" -> begin(step);
                case "script" -> continueScript(step.subject());
                case "queue" -> fillQueue(step);
                case "pool" ->
                    cluster.members
                            .member(0)
                            .memory(HeapShare.valueOf(step.subject()))
                            .limit(step.count(), Long.MAX_VALUE);
                case "end" -> end(step.subject());
                default -> {
                    if (hasShop) {
                        runForShop(step);
                    }
                }
            }
        } catch (Exception | AssertionError e) {
            run.faults.add("%s: %.400s".formatted(step, e));
        }
    }

    private void runForShop(Step step) throws Exception {
        switch (step.verb()) {
            case "shop" -> repeat(step);
            case "flood" ->
                congestion.flood(step.count(), step.subject(), () -> expand(step.request(), newVariables()));
            case "cron" -> runCronJob(step);
            case "hold" -> congestion.hold(parts.at(step.subject()));
            case "release" -> congestion.releaseOldestHold();
            case "until" -> awaitParts(step);
            case "fill", "stopped" -> fill(step);
            case "shows" -> prove(step, () -> awaitParts(step));
            case "refused" -> prove(step, () -> await(() -> congestion.errors().toString(), step::isExpected));
            case "full" -> proveFull(step);
            case "rows" -> proveRows(step);
            default -> throw new IllegalArgumentException("unknown step");
        }
    }

    private void continueScript(String stop) throws IOException {
        while (stop.isEmpty()
                ? scriptPosition < script.size()
                : !script.get(scriptPosition).template().startsWith(stop)) {
            run.step(scriptPosition, script.get(scriptPosition));
            scriptPosition++;
        }
    }

    private void record(Step step, Wire.Reply reply) {
        var line = new TeamRequest(step.subject(), step.request(), "", step.expected(), null, null);
        run.replies.put(new TeamRun.Sent("step " + run.replies.size(), Client.BANK, line, step.request()), reply);
        require(step, reply);
    }

    private void begin(Step step) {
        var reply = CompletableFuture.supplyAsync(() -> send(step, Client.BANK), Thread::startVirtualThread);
        openRequestsOfBank.add(() -> record(step, reply.join()));
    }

    private void repeat(Step step) throws Exception {
        var left = new AtomicInteger(step.count());
        Callable<Boolean> sender = () -> {
            while (left.getAndDecrement() > 0) {
                require(step, send(step, Client.SHOP_ADMIN));
            }
            return true;
        };
        // The senders would take the role of anonymous clients from each other.
        boolean hasLogin =
                wires.get(Client.SHOP_ADMIN).of(step.subject(), step.request()).hasLogin();
        try (var threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> each : threads.invokeAll(
                    Stream.generate(() -> sender).limit(hasLogin ? SENDERS : 1).toList())) {
                each.get();
            }
        }
    }

    private void runCronJob(Step step) {
        String batch = " /apis/batch/v1/namespaces/shop/";
        var pods = ObjectTables.OBJECTS.where("", "pods", "shop");
        Supplier<Integer> count = () -> pods.count(cluster.store().keys(ObjectState.NUMBER));
        Map<String, Long> refusals = cluster.members.member(0).metrics().refusedPutsByUser;
        for (int i = 0; i < step.count() && refusals.isEmpty(); i++) {
            run(Step.parse("root kubernetes PATCH" + batch + "cronjobs/" + step.subject()
                    + "/status {\"status\":{\"lastScheduleTime\":\"2020-01-01T00:00:00Z\"}}"));
            await(count, each -> each == 30 || !refusals.isEmpty());
            run(Step.parse("root kubernetes DELETE" + batch + "jobs?propagationPolicy=Background"));
            await(count, each -> each == 0 || !refusals.isEmpty());
        }
    }

    private void fill(Step step) {
        for (int i = 0; i < REQUESTS_MAX; i++) {
            if (!send(step, Client.SHOP_ADMIN).isOk()) {
                break;
            }
        }
        prove(step, () -> {
            Wire.Reply reply = send(step, Client.SHOP_ADMIN);
            if (reply.isOk()) {
                throw new AssertionError("shop is not refused");
            }
            require(step, reply);
        });
    }

    private void fillQueue(Step step) throws ReflectiveOperationException {
        String queue = "ReadQueue:" + step.subject();
        Stream.of(
                        "hold " + queue + ".threads",
                        "flood " + sizeOf(step) * 7 / 8 + " " + step.request().replace("TEAM", "shop"),
                        step.limit() + " full " + queue + ".turns.waiting",
                        "begin " + step.request().replace("TEAM", "bank"),
                        "until " + queue + ".turns.waiting.byOwner ~ bank",
                        "end")
                .map(Step::parse)
                .forEach(this::run);
    }

    private static int sizeOf(Step step) throws ReflectiveOperationException {
        return ((Number) MemberParts.constant(step.limit())).intValue();
    }

    /// A bounded list is full at its size, and slots and queues where a large owner gets no more.
    private void proveFull(Step step) throws ReflectiveOperationException {
        int max = sizeOf(step);
        Supplier<List<Long>> free = () -> parts.at(step.subject()).stream()
                .map(part -> switch (part) {
                    case FairSlots slots -> max - max / 8 - slots.total();
                    case RoundRobinQueue<?> queue -> (long) max - max / 8 - queue.size();
                    case Map<?, ?> list -> (long) max - list.size();
                    default -> max - ((Number) part).longValue();
                })
                .toList();
        prove(step, () -> await(free, all -> all.stream().anyMatch(each -> each <= 0)));
    }

    private void proveRows(Step step) throws ReflectiveOperationException {
        String state = step.limit().replaceFirst("(?<=\\.state\\.).*", "");
        int module = (Integer) MemberParts.constant(state + step.subject() + ".NUMBER");
        var table = (Table<?, ?>) MemberParts.constant(state + step.request());
        int max = step.count() > 1 ? step.count() : sizeOf(step);
        prove(step, () -> await(() -> table.all().count(cluster.store().keys(module)), rows -> rows >= max));
    }

    private void awaitParts(Step step) {
        await(
                () -> parts.at(step.subject()).stream()
                        .flatMap(part ->
                                part instanceof Map<?, ?> map ? MemberParts.copyOf(map.keySet()) : Stream.of(part))
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ")),
                step::isExpected);
    }

    private <T> void await(Supplier<T> value, Predicate<T> condition) {
        if (!Polling.isTrueWithin(WAIT, () -> condition.test(value.get()))) {
            throw new AssertionError("the value stays " + value.get() + ", and the floods got " + congestion.errors());
        }
    }

    private static void require(Step step, Wire.Reply reply) {
        if (!step.accepts(reply)) {
            throw new AssertionError(reply.text().replaceFirst("^\\{.*\n(?=.)", ""));
        }
    }

    private void prove(Step step, Runnable check) {
        check.run();
        proofs.add(new Proof(step, check));
    }

    /// Checks that the limits whose names end with this text are still full.
    private void end(String name) throws IOException {
        for (Proof proof : List.copyOf(proofs)) {
            if (proof.step.limit().endsWith(name)) {
                proofs.remove(proof);
                report(proof.step + " has not stayed full", proof.check);
            }
        }
        if (name.isEmpty()) {
            congestion.close();
            congestion = new Congestion(cluster);
            openRequestsOfBank.forEach(each -> report("a waiting request of bank has failed", each));
            openRequestsOfBank.clear();
        }
    }

    private void report(String fault, Runnable check) {
        try {
            check.run();
        } catch (AssertionError e) {
            run.faults.add("%s: %.400s".formatted(fault, e.getMessage()));
        }
    }

    /// Sends the requests of a step until one fails, and returns the last response.
    private Wire.Reply send(Step step, Client client) {
        Map<String, String> own = newVariables();
        Wire.Reply reply = null;
        for (String each : step.request().split(" && ", -1)) {
            String[] request = each.split(" => ", 2);
            reply = run.send(wires.get(client), step.subject(), expand(request[0], own), client);
            if (!reply.isOk()) {
                break;
            }
            if (request.length == 2) {
                own.put(request[1], reply.text().replaceFirst("(?s).*?\"" + request[1] + "\":\"?([^\",}]+).*", "$1"));
                variables.put(request[1], own.get(request[1]));
            }
        }
        return reply;
    }

    private Map<String, String> newVariables() {
        var own = new HashMap<>(variables);
        own.put("n", Integer.toString(number.incrementAndGet()));
        own.put("deadline", Long.toString(System.currentTimeMillis() + 110_000));
        return own;
    }

    private String expand(String template, Map<String, String> values) {
        String request = REPETITION.matcher(template).replaceAll(part -> {
            int count = Integer.parseInt(part.group(1));
            return Matcher.quoteReplacement(
                    part.group(2).equals("*")
                            ? part.group(3).repeat(count)
                            : IntStream.range(0, count)
                                    .mapToObj(i -> part.group(3).replace("#", Integer.toString(i)))
                                    .collect(Collectors.joining(part.group(2).replace(";", " ; "))));
        });
        return Wires.expand(
                request.contains("$hanging") ? request.replace("$hanging", congestion.hangingAddress()) : request,
                values);
    }

    @Override
    public void close() throws IOException {
        end("");
        for (Wires each : wires.values()) {
            each.close();
        }
    }
}
