package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.bench.client.BlockingClients;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.client.MessageClient;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.LoadWindow;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.load.LoadDriver.Request;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures how much one user's floods delay another user's lock, and how two users share the
/// cluster. `--outstanding` is the size of the floods of small requests. The peers have only the
/// floods of messages: etcd serves the lock, and Kafka takes the messages.
record FloodLoad(Turn turn) {
    private static final String TOPIC = "flood";
    private static final String PASSWORD = "bench";

    /// This script takes more than half of the allowed steps.
    private static final String SCRIPT = "for i = 1, 550000 do end return redis.call('incr', KEYS[1])";

    private static final double WARM_UP_STEP_SECONDS = 4;
    private static final int CONNECTION_ATTEMPTS = 12;
    private static final int WINDOWS_ALONE = 5;

    private record Flow(Request request, int clients, double perSecond) {}

    void run() throws Exception {
        if (turn.cluster().isAlthing()) {
            runOnAlthing();
        } else {
            runOnPeers();
        }
    }

    private void runOnPeers() throws Exception {
        Request lock =
                LockTraffic.best(turn.forLoad("lock").with(turn.settings().with(OUTSTANDING, 1)));
        MessageClient kafka =
                turn.own(MessageClient.connect(turn.forLoad("messages").cluster()));
        // Kafka's producer blocks while its buffer is full. Its own thread, which frees the buffer, must never block.
        Executor sender = turn.own(Executors.newSingleThreadExecutor());
        compareAll(
                new Flow(lock, 1, 0),
                messageFloods(
                        body -> _ -> CompletableFuture.completedFuture(body).thenComposeAsync(kafka::send, sender)));
    }

    private void runOnAlthing() throws IOException {
        createUsers();
        int last = turn.count(MEMBERS) - 1;
        List<Althing> heavy = IntStream.rangeClosed(0, last)
                .mapToObj(i -> connect(last - i, "heavy"))
                .toList();
        List<Althing> atOneMember = heavy.subList(0, 1);
        Althing locker = connectLocker(heavy.getFirst());
        Map<String, Flow> floods = messageFloods(body -> publications(atOneMember, body));
        floods.put("puts", puts(atOneMember, 1));
        floods.put("scripts", scripts(last));
        compareAll(new Flow(_ -> LockTraffic.sdk(locker, "lock"), 1, 0), floods);
        List<Althing> light = List.of(connect(last, "light"));
        byte[] small = Turn.randomBytes(1 << 10);
        share("messages", flood(1, publications(heavy, small)), flood(5, publications(light, small)));
        share("puts", puts(heavy, 1), puts(light, 5));
    }

    /// Returns a flood for each size of message.
    ///
    /// @param publications returns the request that publishes a body
    private Map<String, Flow> messageFloods(Function<byte[], Request> publications) {
        Map<String, Flow> floods = new LinkedHashMap<>();
        floods.put("1 KiB", flood(1, publications.apply(Turn.randomBytes(1 << 10))));
        floods.put("64 KiB", flood(8, publications.apply(Turn.randomBytes(64 << 10))));
        floods.put("1 MB", flood(32, publications.apply(Turn.randomBytes(1_000_000))));
        return floods;
    }

    private void compareAll(Flow lock, Map<String, Flow> floods) throws IOException {
        // The JIT compiles code again for each new kind of request, so all kinds take turns.
        for (int step = 0; (step + 1) * WARM_UP_STEP_SECONDS <= turn.get(WARM_UP); step++) {
            measure(WARM_UP_STEP_SECONDS - 1, lock, List.copyOf(floods.values()).get(step % floods.size()));
        }
        LoadWindow alone = measureAlone(lock);
        alone.addTo(turn.figures(), "lock alone: ");
        for (var each : floods.entrySet()) {
            compare(each.getKey() + ": ", each.getValue(), lock, alone.millis(99));
        }
    }

    /// Returns the best of several windows. The members still merge the files of the warm-up during
    /// the first ones, which would make all ratios look too good.
    private LoadWindow measureAlone(Flow lock) throws IOException {
        List<LoadWindow> windows = new ArrayList<>();
        for (int i = 0; i < WINDOWS_ALONE; i++) {
            windows.addAll(measure(turn.get(SECONDS), lock));
        }
        return Collections.min(windows, Comparator.comparingDouble(each -> each.millis(99)));
    }

    private void compare(String name, Flow flood, Flow lock, double aloneMillis) throws IOException {
        double seconds = turn.get(SECONDS);
        LoadWindow floodAlone = measure(seconds, flood).getFirst();
        double capacity = floodAlone.perSecond();
        List<LoadWindow> both = measure(seconds, lock, flood);
        LoadWindow besideHalf = measure(seconds, lock, new Flow(flood.request, flood.clients, capacity / 2))
                .getFirst();
        both.getFirst().addTo(turn.figures(), name + "lock ");
        turn.figures()
                .lower(name + "times the p99 alone", both.getFirst().millis(99) / aloneMillis)
                .lower(name + "the same at half of the capacity", besideHalf.millis(99) / aloneMillis)
                .higher(name + "flood alone, requests/s", capacity)
                .higher(name + "% of that beside the lock", 100 * both.getLast().perSecond() / capacity)
                .lower(name + "failed requests of the flood", (double)
                        (floodAlone.failures() + both.getLast().failures()));
    }

    private void share(String name, Flow many, Flow few) throws IOException {
        List<LoadWindow> both = measure(turn.get(SECONDS), many, few);
        turn.figures()
                .note(
                        name + ": times the rate of a user with a fifth of the clients",
                        both.getFirst().perSecond() / both.getLast().perSecond());
    }

    private List<LoadWindow> measure(double seconds, Flow... flows) throws IOException {
        List<LoadMeter> meters = Stream.of(flows)
                .map(flow -> new LoadMeter(turn, flow.request, flow.clients, flow.perSecond))
                .toList();
        Turn.pause(Math.min(1, turn.get(WARM_UP)));
        List<LoadWindow> windows = LoadMeter.measure(meters, seconds);
        for (LoadMeter meter : meters) {
            meter.finish();
        }
        return windows;
    }

    private Flow flood(int divisor, Request request) {
        return new Flow(request, Math.ceilDiv(turn.count(OUTSTANDING), divisor), 0);
    }

    /// Uses `publishTo`, because the SDK would batch calls of `publish` into a few requests.
    private static Request publications(List<Althing> clients, byte[] body) {
        return client -> clients.get(client % clients.size())
                .topic(TOPIC)
                .publishTo(0, List.of(NewMessage.of(body)))
                .future();
    }

    private Flow puts(List<Althing> clients, int divisor) {
        String value = "v".repeat(turn.count(VALUE_BYTES));
        return flood(
                divisor,
                client -> clients.get(client % clients.size())
                        .kv()
                        .put("key/" + turn.randomKey(), value)
                        .future());
    }

    private Flow scripts(int member) {
        var clients = new BlockingClients<>(turn, _ -> {
            var connection = new RespClient(turn.cluster().port("redis", member));
            command(connection, "AUTH", "heavy", PASSWORD);
            return connection;
        });
        return flood(500, client -> clients.send(client, redis -> command(redis, "EVAL", SCRIPT, "1", "scripts")));
    }

    /// Runs a command of Redis, and repeats it while the member lacks capacity.
    static void command(RespClient connection, String... words) throws IOException {
        String reply = connection.call(words);
        while (reply.startsWith("-TRYAGAIN")) {
            reply = connection.call(words);
        }
        if (reply.startsWith("-")) {
            throw new IOException(words[0] + " has failed: " + reply);
        }
    }

    /// Connects until gRPC assigns another network thread than the flood's. On a shared thread, the
    /// lock would wait for the flood inside this program. A machine with one core may have no other.
    private Althing connectLocker(Althing flooder) {
        for (int attempt = 1; ; attempt++) {
            Althing locker = connect(0, "locker");
            // Calls also advance gRPC's rotation of threads, so each attempt makes another number of them.
            boolean isShared = !Collections.disjoint(callbackThreads(locker, 3), callbackThreads(flooder, 2 + attempt));
            if (!isShared || attempt == CONNECTION_ATTEMPTS) {
                turn.figures().note("client threads that the lock shares with the flood", isShared ? 1 : 0);
                return locker;
            }
        }
    }

    private static List<Thread> callbackThreads(Althing client, int calls) {
        return IntStream.range(0, calls)
                .mapToObj(_ -> Turn.await(client.kv().put("key/0", "").future().thenApply(_ -> Thread.currentThread())))
                .toList();
    }

    private Althing connect(int member, String user) {
        return GrpcClients.sdk(turn, member, GrpcClients.options().login(user, PASSWORD));
    }

    private void createUsers() {
        Althing admin = GrpcClients.sdk(turn);
        // Without this limit, the floods would exceed the cluster's quota.
        admin.messagingAdmin()
                .create(TopicSettings.of(TOPIC).retentionBytes(128 << 20))
                .await();
        Access access = admin.access();
        for (String user : List.of("root", "locker", "light", "heavy")) {
            access.addUser(user, PASSWORD).await();
            access.addRole(user).await();
            access.grantRole(user, user).await();
            for (String prefix : List.of("lock", "topic/", "key/", "redis/")) {
                access.grant(user, new Permission(Permission.Kind.READWRITE, Keys.prefix(prefix)))
                        .await();
            }
        }
        access.enable().await();
    }
}
