package io.althing.client.suite;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.CallHandler;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.jdbc.JdbcBarrier;
import io.althing.client.transaction.jdbc.JdbcSchema;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchListener;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/// The driver of the Java SDK. `sdk/suite/README.md` describes its commands.
final class JavaDriver {
    private static final TransactionOptions SAGAS =
            TransactionOptions.of("suite").timeout(Duration.ofHours(1));

    private final Map<String, AutoCloseable> handles = new HashMap<>();
    private final Semaphore proceed = new Semaphore(0);
    private volatile Althing althing;
    private Duration ttl;

    public static void main(String[] arguments) throws IOException {
        var driver = new JavaDriver();
        Runtime.getRuntime().addShutdownHook(new Thread(driver::close));
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (line.startsWith("exit ")) {
                System.out.println("ok");
                if (line.equals("exit halt")) {
                    Runtime.getRuntime().halt(0);
                }
                return;
            }
            try {
                System.out.println("ok " + driver.execute(line.split(" ", -1)));
            } catch (Exception e) {
                String kind = e instanceof UnknownOutcomeException ? "unknown" : "failed";
                System.out.println("error " + kind + " " + e.toString().replace('\n', ' '));
            }
        }
    }

    private void close() {
        if (althing != null) {
            althing.close();
        }
    }

    static void event(String handle, Object... words) {
        System.out.println("event " + handle + " " + join(Stream.of(words)));
    }

    private static String join(Stream<?> words) {
        return words.map(String::valueOf).collect(Collectors.joining(" "));
    }

    private Object execute(String[] words) throws Exception {
        return switch (words[0]) {
            case "callbacks" -> JavaScripts.CALLBACKS;
            case "endings" -> JavaScripts.ENDINGS;
            case "exits" -> "halt return";
            case "put" -> althing.kv().put(words[1], words[2]).await().revision();
            case "get" ->
                althing.kv()
                        .get(words[1])
                        .await()
                        .map(each -> each.value().utf8())
                        .orElse("");
            case "list" ->
                join(althing.kv()
                        .pages(Get.prefix(words[1]), 500)
                        .map(each -> each.key().utf8() + "=" + each.value().utf8()));
            case "add" ->
                althing.transact(
                        TransactOptions.defaults().withTimeout(Duration.ofMinutes(1)),
                        tx -> add(tx, words[1], Long.parseLong(words[2])));
            case "lock" ->
                hold(words[1], althing.locks().lock(words[2]).acquire().await());
            case "trylock" ->
                althing.locks()
                        .lock(words[2])
                        .tryAcquire()
                        .await()
                        .map(grant -> hold(words[1], grant))
                        .orElse("");
            case "campaign" ->
                hold(
                        words[1],
                        althing.locks()
                                .election(words[2])
                                .campaign(Bytes.of(words[3]))
                                .await()
                                .grant());
            case "held" -> ((Grant) handles.get(words[1])).isSafe();
            case "leader" ->
                althing.locks()
                        .election(words[1])
                        .leader()
                        .await()
                        .map(each -> each.value().utf8())
                        .orElse("");
            case "outcome" ->
                althing.transactions().whenOver(words[1]).await().isCommitted() ? "committed" : "rolled-back";
            default -> {
                executeWithoutResult(words);
                yield "";
            }
        };
    }

    private void executeWithoutResult(String[] words) throws Exception {
        switch (words[0]) {
            case "connect" -> connect(words);
            case "close" -> close();
            case "stop" -> handles.remove(words[1]).close();
            case "proceed" -> proceed.release();
            case "delete" -> althing.kv().delete(words[1]).await();
            case "publish" ->
                althing.topic(words[1]).publish(NewMessage.of(words[2])).await();
            case "saga" ->
                althing.transactions()
                        .with(SAGAS)
                        .start(saga(words[1], words[2], Arrays.copyOfRange(words, 3, words.length)))
                        .await();
            default -> handles.put(words[1], open(words[1], words));
        }
    }

    private AutoCloseable open(String handle, String[] words) throws SQLException {
        return switch (words[0]) {
            case "watch" ->
                althing.watches()
                        .watch(Watch.prefix(words[2]).since(Long.parseLong(words[3])), new WatchPrinter(handle));
            case "follow" -> {
                var options = ConfigOptions.defaults().client(words[4]).snapshots(Path.of(words[5]), "");
                var view = althing.configs().subscribe(ConfigName.of(words[2], words[3]), ConfigParser.text(), options);
                view.onChange(change -> event(handle, "config", change.now()));
                yield view;
            }
            case "register" ->
                althing.services()
                        .register(InstanceOptions.of(words[2], words[3], Integer.parseInt(words[4]))
                                .ttl(ttl))
                        .started()
                        .await();
            case "discover" -> {
                var view = althing.services().subscribe(words[2]).started().await();
                view.onChange(all -> event(
                        handle,
                        "instances",
                        join(all.stream().map(ServiceInstance::address).sorted())));
                yield view;
            }
            case "consume" ->
                althing.topic(words[2]).subscribe(words[3], message -> {
                    event(handle, "message", message.text(), message.attempt());
                    failIfFlaky(message.text(), message.attempt());
                });
            case "process" ->
                althing.process(
                        words[2],
                        ConsumerOptions.of(words[3]).concurrency(1).processingTime(ttl),
                        TransactOptions.defaults().withTimeout(Duration.ofMinutes(1)),
                        (message, step) -> process(handle, message, step));
            case "script" ->
                new JavaScripts(althing, handle, words[3], Path.of(words[5]))
                        .start(words[2], Integer.parseInt(words[4]), ttl);
            case "sell" -> althing.process(words[2], words[2], (order, step) -> sell(handle, order, step));
            case "participate" -> {
                CallHandler work = words.length > 3 ? inDatabase(URI.create(words[3])) : JavaDriver::reply;
                yield althing.transactions().participate(words[2], call -> {
                    event(
                            handle,
                            "call",
                            call.transaction(),
                            call.action(),
                            call.input().utf8());
                    return work.handle(call);
                });
            }
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        };
    }

    private void connect(String[] words) {
        Map<String, String> given = Stream.of(words)
                .skip(2)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1]));
        ttl = Duration.ofSeconds(Long.parseLong(given.get("ttl")));
        var options = AlthingOptions.defaults()
                .lazily()
                .timeout(Duration.ofSeconds(Long.parseLong(given.get("timeout"))))
                .session(SessionOptions.defaults().ttl(ttl));
        if (given.containsKey("ca")) {
            options = options.tls(Tls.trusting(Path.of(given.get("ca"))));
        }
        if (given.containsKey("user")) {
            options = options.login(given.get("user"), given.get("password"));
        }
        althing = Althing.connect(List.of(words[1].split(",", -1)), options);
    }

    private String hold(String handle, Grant grant) {
        handles.put(handle, grant.onLoss(() -> event(handle, "lost")));
        return Long.toString(grant.token());
    }

    static long add(KeyTransaction tx, String key, long amount) {
        long sum = amount
                + tx.get(key).map(each -> Long.parseLong(each.value().utf8())).orElse(0L);
        tx.put(key, Long.toString(sum));
        return sum;
    }

    private static Saga saga(String id, String participant, String... actions) {
        Saga saga = Saga.of(id);
        for (int i = 0; i < actions.length; i++) {
            saga = saga.step(Branch.of("s" + i, Target.worker(participant, actions[i]))
                    .undoneBy(Target.worker(participant, "undo-" + actions[i]))
                    .input(id));
        }
        return saga;
    }

    private void process(String handle, ReceivedMessage message, KeyTransaction step) throws InterruptedException {
        event(handle, "step", message.text());
        String run = message.text() + "-" + UUID.randomUUID();
        add(step, message.topic() + "/count/" + message.text(), 1);
        add(step, message.topic() + "/total", 1);
        step.publish(message.topic() + "-out", NewMessage.of(run));
        step.start(saga(run, message.topic() + "-worker", "ship"), SAGAS);
        if (message.text().startsWith("hold") && message.attempt() == 1) {
            event(handle, "holding", message.text());
            proceed.acquire();
        }
    }

    private static void sell(String handle, ReceivedMessage order, KeyTransaction step) {
        event(handle, "run");
        String topic = order.topic();
        add(step, topic + "/sold", 1);
        step.publish(topic + "-out", NewMessage.of(order.text()));
        step.start(saga(topic + "-" + order.text(), topic + "-worker", "ship"), SAGAS);
    }

    private static Reply reply(Call call) {
        return call.action().equals("refuse") ? Reply.refused("as requested") : Reply.done();
    }

    private static void failIfFlaky(String text, int attempt) {
        if (text.equals("flaky") && attempt == 1) {
            throw new IllegalStateException("the first attempt fails as requested");
        }
    }

    private static CallHandler inDatabase(URI url) throws SQLException {
        var source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://" + url.getHost() + ":" + url.getPort() + url.getPath());
        source.setUser(url.getUserInfo());
        JdbcSchema.create(source);
        var barrier = new JdbcBarrier(source);
        return call -> {
            Reply reply = barrier.run(call, connection -> {
                try (var insert = connection.prepareStatement("INSERT INTO effects VALUES (?, ?)")) {
                    insert.setString(1, call.transaction());
                    insert.setString(2, call.action());
                    insert.execute();
                }
                return reply(call);
            });
            failIfFlaky(call.action(), call.attempt());
            return reply;
        };
    }

    private record WatchPrinter(String handle) implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            for (WatchEvent each : events) {
                if (each.kind() == WatchEvent.Kind.PUT) {
                    event(handle, "put", each.key().utf8(), each.entry().value().utf8(), each.revision());
                } else {
                    event(handle, "delete", each.key().utf8(), each.revision());
                }
            }
        }

        @Override
        public void onEnd(AlthingException failure) {
            event(handle, failure instanceof CompactedException ? "compacted" : failure);
        }
    }
}
