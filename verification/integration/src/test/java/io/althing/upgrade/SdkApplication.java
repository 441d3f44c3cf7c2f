package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.CanaryRule;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.client.config.ConfigView;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.LockState;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.kv.Bytes;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.Answer;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.Transactions;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchReader;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.function.Executable;

/// An application of the team `mall`. It runs with the SDK of the old version, and keeps its
/// connections, sessions and streams during the whole upgrade.
public final class SdkApplication implements OpenWork {
    private static final Duration LONG = Duration.ofHours(2);
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration REMINDER_PERIOD = Duration.ofSeconds(15);
    private static final int REMINDERS = 240;
    private static final ConfigName SETTINGS = ConfigName.of("mall", "canary");

    private final Althing root;
    private final Althing mall;
    private final Grant held;
    private final Answer<Grant> queued;
    private final Transactions sagas;
    private final ReceivedMessage unacknowledged;
    private final ConfigView<String> inCanary;
    private final ConfigView<String> outsideCanary;
    private final WatchReader watch;
    private final AtomicInteger reservations = new AtomicInteger();

    /// When each delayed message has arrived, by the time at which it is due.
    private final NavigableMap<Instant, CompletableFuture<Instant>> reminders = new ConcurrentSkipListMap<>();

    /// The fencing token of each entry into the contended lock, and its negation for each exit.
    private final List<Long> entriesAndExits = new CopyOnWriteArrayList<>();

    private final List<FutureTask<?>> waiters = new ArrayList<>();
    private volatile boolean isStopped;

    public SdkApplication(List<String> urls, String password) {
        var options = AlthingOptions.defaults()
                .allowPlaintextLogin()
                .timeout(WAIT)
                .session(SessionOptions.defaults().ttl(WAIT));
        root = Althing.connect(urls, options.login("root", password));
        root.teams().add("mall").await();
        root.access().addUser("mall-orders", password).await();
        root.access().grantRole("mall-orders", "mall:admin").await();
        String token =
                root.logins().createToken("mall-orders", "app", LONG).await().secret();
        mall = Althing.connect(urls, options.bearerToken(() -> token));

        held = mall.locks().lock("mall/held").acquire().await();
        queued = root.locks().lock("mall/held").acquire();
        mall.services()
                .register(InstanceOptions.of("mall-web", "10.0.0.1", 80))
                .started()
                .await();
        watch = mall.watches().read(Watch.key("mall/watched"));
        watch.started();

        var retries = new RetryPolicy(Duration.ofSeconds(1), Duration.ofSeconds(5), 1_000, 0);
        sagas = mall.transactions()
                .with(TransactionOptions.of("mall").timeout(LONG).retryPolicy(retries));
        sagas.participate("mall-stock", call -> {
            reservations.addAndGet(call.transaction().equals("mall-open") ? 1 : 0);
            return Reply.done();
        });
        sagas.start(reserving("mall-open").step(Branch.of("pay", Target.worker("mall-bank", "pay"))))
                .await();

        unacknowledged = takeOneMessage();
        scheduleReminders();
        startCanary();
        inCanary = root.configs()
                .subscribe(
                        SETTINGS,
                        ConfigParser.text(),
                        ConfigOptions.defaults().client("a").labels("early"));
        outsideCanary = root.configs().subscribe(SETTINGS, ConfigParser.text());
        for (Althing client : List.of(root, mall)) {
            waiters.add(new FutureTask<>(() -> contend(client), null));
            Thread.ofPlatform().daemon().start(waiters.getLast());
        }
    }

    private static Saga reserving(String id) {
        return Saga.of(id).step(Branch.of("reserve", Target.worker("mall-stock", "reserve")));
    }

    private ReceivedMessage takeOneMessage() {
        mall.messagingAdmin().create(TopicSettings.of("mall-orders")).await();
        Topic orders = mall.topic("mall-orders");
        orders.publish(NewMessage.of("open")).await();
        ReceivedMessage taken =
                orders.take("mall-billing", 1, Duration.ofSeconds(30)).await().getFirst();
        return orders.renew("mall-billing", taken, LONG).await();
    }

    /// Schedules messages for the next hour, so that some become due in each phase.
    private void scheduleReminders() {
        mall.messagingAdmin().create(TopicSettings.of("mall-reminders")).await();
        Topic topic = mall.topic("mall-reminders");
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        for (int i = 0; i < REMINDERS; i++) {
            Instant due = start.plus(REMINDER_PERIOD.multipliedBy(i));
            reminders.put(due, new CompletableFuture<>());
            topic.publishAt(due, NewMessage.of(due.toString())).await();
        }
        topic.subscribe(
                "mall-mail",
                message -> reminders.get(Instant.parse(message.text())).complete(message.storedAt()));
    }

    private void startCanary() {
        var first = new ConfigFile(ConfigFile.Format.PROPERTIES, "size=1");
        var second = new ConfigFile(ConfigFile.Format.PROPERTIES, "size=2");
        var rule = new CanaryRule(List.of(), List.of("early"), List.of(), 0);
        root.configAdmin()
                .publish(List.of(new Publication(SETTINGS, first, ConfigAdmin.ANY)), "")
                .await();
        root.configAdmin()
                .startCanary(SETTINGS, "larger", second, rule, 0, LONG, "")
                .await();
    }

    /// Takes turns with the other client. The SDK must hide all restarts, so any failure ends this.
    private void contend(Althing client) {
        while (!isStopped) {
            Grant grant = client.locks().lock("mall/contended").acquire().await();
            entriesAndExits.add(grant.token());
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            entriesAndExits.add(-grant.token());
            grant.release().await();
        }
    }

    @Override
    public Map<String, Executable> checks() {
        var checks = new LinkedHashMap<String, Executable>();
        checks.put(
                "the lock is held",
                () -> assertThat(root.locks().lockState("mall/held").await().holders())
                        .extracting(LockState.Holder::token)
                        .containsExactly(held.token()));
        checks.put("the holder knows of no loss", () -> assertThat(held.loss()).isEmpty());
        checks.put("the next request waits", () -> assertThat(queued.isDone()).isFalse());
        checks.put("no lock has two holders", this::checkContention);
        checks.put("the instance is registered", () -> {
            try (var view = mall.services().subscribe("mall-web")) {
                assertThat(view.started().await().all()).hasSize(1);
            }
        });
        checks.put("the watch sees a transaction", () -> {
            mall.transact(transaction -> {
                transaction.put(Bytes.of("mall/watched"), Bytes.of("changed"));
                return true;
            });
            assertThat(watch.next(WAIT)).hasSize(1);
        });
        checks.put(
                "the participant is called",
                () -> assertThat(sagas.run(reserving("mall-" + UUID.randomUUID()))
                                .await(WAIT)
                                .isCommitted())
                        .isTrue());
        checks.put(
                "the taken message is not delivered again",
                () -> assertThat(mall.topic("mall-orders")
                                .take("mall-billing", 1, Duration.ZERO)
                                .await())
                        .isEmpty());
        checks.put("the due messages arrive", () -> awaitReminders(Instant.now()));
        checks.put(
                "the canary runs",
                () -> assertThat(List.of(
                                outsideCanary.started().await().get(),
                                inCanary.started().await().get()))
                        .containsExactly("size=1", "size=2"));
        checks.put(
                "the team has its border",
                () -> assertThatThrownBy(() -> mall.kv().get("bank/a").await())
                        .isInstanceOf(AccessDeniedException.class));
        return checks;
    }

    private void checkContention() {
        assertThat(waiters.stream().filter(FutureTask::isDone).map(FutureTask::exceptionNow))
                .isEmpty();
        // This request queues behind the waiters, so it also shows that they go on.
        root.locks()
                .lock("mall/contended")
                .tryAcquire(WAIT)
                .await()
                .orElseThrow()
                .close();
        List<Long> all = List.copyOf(entriesAndExits);
        for (int i = 1; i < all.size(); i++) {
            assertThat(i % 2 == 1 ? all.get(i) == -all.get(i - 1) : all.get(i) > -all.get(i - 1))
                    .as("%d follows %d", all.get(i), all.get(i - 1))
                    .isTrue();
        }
    }

    private void awaitReminders(Instant until) throws Exception {
        for (var reminder : reminders.headMap(until, true).entrySet()) {
            assertThat(reminder.getValue().get(WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isAfterOrEqualTo(reminder.getKey());
        }
    }

    @Override
    public Map<String, Executable> lastSteps() {
        var steps = new LinkedHashMap<String, Executable>();
        steps.put("the lock goes to the next request", () -> {
            assertThat(held.release().await()).isTrue();
            assertThat(queued.await(WAIT).token()).isGreaterThan(held.token());
        });
        steps.put("the saga ends", () -> {
            sagas.participate("mall-bank", _ -> Reply.done());
            assertThat(sagas.whenOver("mall-open").await(WAIT).isCommitted()).isTrue();
            assertThat(reservations).hasValue(1);
        });
        steps.put(
                "the message is acknowledged",
                () -> assertThat(mall.topic("mall-orders")
                                .acknowledge("mall-billing", List.of(unacknowledged))
                                .await())
                        .as("the number of expired deliveries")
                        .isZero());
        steps.put("the next delayed message arrives", () -> awaitReminders(reminders.higherKey(Instant.now())));
        steps.put("the canary is promoted", () -> {
            var changed = new LinkedBlockingQueue<String>();
            outsideCanary.onChange(change -> changed.add(change.now()));
            assertThat(changed.poll(WAIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("size=1");
            root.configAdmin().endCanary(SETTINGS, "larger", true, "").await();
            assertThat(changed.poll(WAIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("size=2");
        });
        return steps;
    }

    @Override
    public void disconnect() {
        isStopped = true;
        mall.close();
        root.close();
    }
}
