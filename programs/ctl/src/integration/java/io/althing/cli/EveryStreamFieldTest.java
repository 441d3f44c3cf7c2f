package io.althing.cli;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.RateLimitsGrpc;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.api.v1.WorkerNumbersGrpc;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.coordination.LockState;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.kv.Bytes;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rate.Rate;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.testkit.TestCluster;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Continues [EveryFieldTest] for the calls of programs that keep running: streams, counters, worker
/// numbers and rate limits.
@Timeout(180)
class EveryStreamFieldTest {
    private static TestCluster cluster;
    private static Althing root;

    @BeforeAll
    static void startWithUsers() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4");
        FieldTrace.enableAuthentication(cluster);
        root = FieldTrace.connect(cluster, "root");
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    private static FieldTrace trace(MethodDescriptor<? extends Message, ? extends Message> method) {
        return new FieldTrace(cluster.endpoint(0), method);
    }

    /// Returns the first value of a subscription, which continues until its client is closed.
    private static <T> T first(Consumer<Consumer<T>> subscribe) {
        var first = new CompletableFuture<T>();
        subscribe.accept(first::complete);
        return first.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Test
    void configuration() throws IOException {
        var name = new ConfigName("acme", "shop", "test", "east", "limits");
        var file = new ConfigFile(ConfigFile.Format.JSON, "{\"port\": 1}", Map.of("team", "sales"));
        long release = root.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(name, file, 0)), "first")
                .await();
        var options = ConfigOptions.defaults().client("shop-1").zone("south").labels("alpha");

        List<Object> found = trace(ConfigsGrpc.getWatchMethod())
                .unset("the member takes the address of the connection", "client.ip")
                .unset("only a stream that continues another has them", "add.known_version", "add.known_revision")
                .unset("the SDK has a stream for each namespace", "remove")
                .notInSdk("the SDK has a stream for each namespace", "configs.namespace")
                .notInSdk("the next stream continues from them", "configs.revision", "configs.version")
                .notInSdk("the SDK sends it with its report", "configs.sources.namespace")
                .receive(sdk -> {
                    var view = sdk.configs().subscribe(name, each -> each, options);
                    return List.of(view.get(), view.release());
                });

        assertThat(found).containsExactly(file, release);
    }

    @Test
    void instances() throws IOException {
        var options = InstanceOptions.of("orders", "10.0.0.2", 8080)
                .tags(List.of("blue"))
                .zone("north")
                .weight(7);
        root.serviceAdmin()
                .register(options.id("starting").state(ServiceInstance.State.STARTING))
                .await();
        try (var registration = root.services().register(options.id("slow"))) {
            registration
                    .report(ServiceInstance.Health.WARNING, "the disk is slow")
                    .await();

            List<ServiceInstance> found = trace(ServicesGrpc.getSubscribeMethod())
                    .unset("only a stream that continues another has them", "known_revision", "known_cluster")
                    .unset("the service is in this data centre", "datacenter", "stale_millis")
                    .unset("no instance leaves or expires", "removed", "instances.overdue")
                    .unset("the member measures it coarsely", "instances.age_millis")
                    .notInSdk("they say how to merge a later response", "complete", "removed")
                    .notInSdk("the next stream continues from it", "cluster")
                    .notInSdk("they count in times that grow by themselves", "stale_millis", "instances.age_millis")
                    .notInSdk("callers treat such instances like others", "instances.lease", "instances.overdue")
                    .receive(sdk ->
                            sdk.services().subscribe("orders").started().await().all());

            assertThat(found)
                    .hasSize(2)
                    .isEqualTo(root.serviceAdmin().report("orders").await().instances());
        }
    }

    @Test
    void deliveries() throws IOException {
        byte[] body = "body".getBytes(StandardCharsets.UTF_8);
        var message = new NewMessage(
                body, "id", "order key", "tag", List.of("key"), Map.of("name", "value"), Instant.ofEpochMilli(1_234));
        root.messagingAdmin().create(TopicSettings.of("mails").queues(5)).await();
        // The offset of the first one is 0.
        root.topic("mails").publish(message).await();
        root.topic("mails").publish(message).await();
        var options = ConsumerOptions.of("sender").filter("tag").concurrency(1);

        List<Object> found = trace(MessagingGrpc.getConsumeMethod())
                .unset(
                        "only failures have them; see MessagingTest",
                        "messages.failure",
                        "settle.error",
                        "settle.consumer")
                .notInSdk("the SDK sends it with the acknowledgement", "messages.handle")
                .unset("MessageFlowTest covers them", "confirmed_withdrawals", "has_one_attempt")
                .notInSdk("they steer the credit", "confirmed_withdrawals", "has_one_attempt")
                .unset("only a consumer that reconnects sends it; see ConsumerEndsTest", "group_revision")
                .notInSdk("the next stream continues with it", "group_revision")
                .unset("only a message that comes again has it; see ConsumerEndsTest", "is_isolated")
                .notInSdk("it steers the settlements", "is_isolated")
                .receive(sdk -> first(next ->
                        sdk.topic("mails").subscribe(options, each -> next.accept(EveryFieldTest.fields(each)))));

        assertThat(found)
                .startsWith("body", "id", "order key", "tag", message.keys(), message.properties(), message.sentAt());
    }

    @Test
    void callsOfParticipants() throws IOException {
        var pay = Branch.of("pay", new Target("worker:bank", "debit", ofSeconds(30)))
                .undoneBy(Target.worker("bank", "refund"))
                .input("17 EUR");
        var ship = Branch.of("ship", Target.worker("bank", "send"));
        root.transactions().start(Saga.of("saga").step(pay).step(ship)).await();
        try (var tcc = root.transactions().tcc("tcc")) {
            tcc.attempt(pay, _ -> Reply.done());
            tcc.rollback("sold out");
        }

        Call found = trace(TransactionsGrpc.getParticipateMethod())
                .notInSdk("the SDK sends it with the answer", "calls.call")
                .notInSdk("the member enforces it, and the SDK interrupts no handler", "calls.timeout_millis")
                .receive(sdk -> first(next -> sdk.transactions().participate("bank", 1, call -> {
                    next.accept(call);
                    return call.action().equals("send") ? Reply.retry("closed") : Reply.done("receipt");
                })));

        assertThat(found).extracting(Call::branch, Call::input).containsExactly("pay", pay.input());
    }

    @Test
    void leaders() throws IOException {
        var election = root.locks().election("manager");
        election.campaign(Bytes.of("10.0.0.3")).await();

        Optional<LockState.Holder> found = trace(LocksGrpc.getObserveMethod())
                .unset("the SDK takes the default", "limit")
                .unset(
                        "the election has one candidate, whose session has no label",
                        "permits",
                        "holders.shared",
                        "holders.label",
                        "waiting_total",
                        "waiting")
                .unset("the member measures it coarsely", "holders.since_millis")
                .notInSdk("observers get only the leader", "permits", "holders_total", "waiting_total", "waiting")
                .notInSdk("a leader is always alone", "holders.alone", "holders.shared")
                .notInSdk("the list for operators has them", "holders.since_millis", "holders.label", "holders.client")
                .receive(sdk -> first(next -> sdk.locks().election("manager").observe(next)));

        assertThat(found).isPresent().isEqualTo(election.leader().await());
    }

    @Test
    void counters() throws IOException {
        root.numbers().number("seats").set(5).await();

        List<Object> changed = trace(CountersGrpc.getChangeMethod()).receive(sdk -> {
            var seats = sdk.numbers().number("seats");
            return List.of(
                    seats.compareAndSet(5, 7).await(),
                    seats.set(11).await(),
                    seats.add(2).await());
        });
        long number = trace(CountersGrpc.getGetMethod())
                .receive(sdk -> sdk.numbers().number("seats").get().await());
        boolean isOpen = trace(CountersGrpc.getAwaitMethod())
                .unset("a latch opens at 0", "at_most", "number")
                .notInSdk("a latch is open or closed", "number")
                .receive(sdk ->
                        sdk.numbers().latch("ready").opened(ofSeconds(30)).await());

        assertThat(changed).containsExactly(true, 7L, 13L);
        assertThat(number).isEqualTo(13);
        assertThat(isOpen).isTrue();
    }

    /// A changed number would belong to another client, so this test compares the responses itself.
    @Test
    void workerNumbers() throws IOException {
        try (var _ = root.numbers().workerNumber("taken", 8).await();
                var _ = root.numbers().workerNumber("reserved", 8).await()) {
            long number = trace(WorkerNumbersGrpc.getTakeMethod())
                    .send(sdk -> sdk.numbers().workerNumber("taken", 8).await().number());
            long nowMillis = System.currentTimeMillis();
            long endMillis = trace(WorkerNumbersGrpc.getReserveMethod()).send(sdk -> {
                try (var worker = sdk.numbers().workerNumber("reserved", 8).await()) {
                    return worker.endMillis();
                }
            });

            assertThat(number).isOne();
            assertThat(endMillis).isGreaterThan(nowMillis);
        }
    }

    /// The limiter turns a response into times of its own clock, so this test checks their effect.
    @Test
    void rateLimits() throws IOException {
        var rate = new Rate(2, ofHours(3), 4);

        List<Boolean> granted = trace(RateLimitsGrpc.getTakeMethod()).send(sdk -> {
            try (var limiter = sdk.numbers().rateLimiter("mails", rate)) {
                // The second call ends at once only if the SDK learns that the next permit takes longer.
                return List.of(
                        limiter.tryAcquire(4).await(),
                        limiter.tryAcquire(1, ofHours(1)).await());
            }
        });

        assertThat(granted).containsExactly(true, false);
    }
}
