package io.althing.cli;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.LimitsGrpc;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SessionsGrpc;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.OpenSession;
import io.althing.client.admin.ResourceKind;
import io.althing.client.admin.Znode;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigSettings;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.HealthCheck;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.kv.Bytes;
import io.althing.client.limits.LimitKind;
import io.althing.client.limits.Limits;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.TransactionSummary;
import io.althing.testkit.TestCluster;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sets every field of the features' records, and follows it from the SDK through a member back to
/// the SDK and to `ctl`. [FieldTrace] explains how a new field is noticed, and
/// [FieldCoverageTest] notices new calls and fields that are only stored.
@Timeout(120)
@Tag("extended")
class EveryFieldTest {
    private static final List<Object> DEFAULTS = Arrays.asList(
            null, "", 0, 0L, false, Duration.ZERO, Instant.EPOCH, Bytes.EMPTY, Optional.empty(), List.of(), Map.of());

    private static final TransactionOptions OPTIONS = distinct(new TransactionOptions(
            "shop", ofHours(2), distinct(new RetryPolicy(ofSeconds(500), ofSeconds(600), 1, 4))));
    private static final Branch PAY = Branch.of("pay", distinct(new Target("worker:bank", "debit", ofSeconds(30))))
            .undoneBy(new Target("worker:bank", "refund", ofSeconds(40)))
            .input("17 EUR");
    private static final Branch SHIP =
            Branch.of("ship", Target.worker("bank", "send")).input("a parcel");
    private static final Branch ANNOUNCE = distinct(new Branch(
            "announce", Target.topic("parcels"), Target.worker("bank", "revoke"), Bytes.of("it is coming"), "ann"));
    private static final Target CHECK = new Target("worker:bank", "check", ofSeconds(50));

    private static TestCluster cluster;
    private static Althing root;

    @BeforeAll
    static void startWithUsers() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4", "--health-check-networks=127.0.0.1");
        FieldTrace.enableAuthentication(cluster);
        root = connect("root");
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    private static String endpoint() {
        return cluster.endpoints().getFirst().toString();
    }

    private static Althing connect(String user) {
        return FieldTrace.connect(cluster, user);
    }

    private static FieldTrace trace(MethodDescriptor<? extends Message, ? extends Message> method) {
        return new FieldTrace(cluster.endpoints().getFirst(), method);
    }

    /// Returns a record after checking that no component has a default value or that of another
    /// one.
    private static <T extends Record> T distinct(T record) {
        Set<Object> seen = new HashSet<>(DEFAULTS);
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                Object value = component.getAccessor().invoke(record);
                assertThat(seen.add(value))
                        .as("%s has a value of its own", component)
                        .isTrue();
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(e);
            }
        }
        return record;
    }

    @Test
    void topicsAndGroups() throws IOException {
        var settings = distinct(
                new TopicSettings("orders", TopicSettings.Type.ORDERED, 2, ofHours(3), 4_000_000, 500, 600_000));
        var group = distinct(new GroupSettings("billing", true, 7, ofSeconds(800), ofSeconds(900)));
        trace(MessagingGrpc.getSaveTopicMethod())
                .write(sdk -> sdk.messagingAdmin().create(settings).await());
        trace(MessagingGrpc.getSaveGroupMethod())
                .write(sdk -> sdk.messagingAdmin().create(group).await());
        var topic = root.topic("orders");
        for (String key : List.of("a", "a", "b", "c")) {
            topic.publish(NewMessage.of(key).orderKey(key)).await();
        }
        var taken = topic.take("billing", 10, Duration.ZERO).await();
        topic.reject("billing", taken.subList(0, 1)).await();
        topic.publish(NewMessage.of("d").orderKey("d")).await();
        root.messagingAdmin().create(GroupSettings.of("mail").maxAttempts(1)).await();
        topic.reject("mail", topic.take("mail", 1, Duration.ZERO).await()).await();

        try (var _ = topic.subscribe(ConsumerOptions.of("refunds").filter("refunded"), _ -> {})) {
            Waiting.until(() -> root.messagingAdmin().topic("orders").await().groups().stream()
                    .anyMatch(each -> each.consumers() > 0));
            var topics = trace(MessagingGrpc.getListTopicsMethod())
                    .unset("no message is old enough to be deleted", "topics.queues.first_offset")
                    .unset("no message is scheduled", "scheduled_messages")
                    .notInSdk("it belongs to no topic; a metric has it", "scheduled_messages")
                    .read(sdk -> sdk.messagingAdmin().topics("").await().all(), "topic list");
            var groups = trace(MessagingGrpc.getListGroupsMethod())
                    .read(sdk -> sdk.messagingAdmin().groups("").await().all(), "group list");

            assertThat(topics).extracting(MessagingAdmin.TopicState::settings).contains(settings);
            assertThat(groups).extracting(MessagingAdmin.GroupState::settings).contains(group);
        }
    }

    @Test
    void messages() throws IOException {
        byte[] body = "body".getBytes(StandardCharsets.UTF_8);
        var message = distinct(new NewMessage(
                body, "id", "order key", "tag", List.of("key"), Map.of("name", "value"), Instant.ofEpochMilli(1_234)));
        root.messagingAdmin().create(TopicSettings.of("mails").queues(5)).await();
        root.topic("mails").publish(message).await();
        trace(MessagingGrpc.getPublishMethod())
                .unset("this is the first request of its client", "sequence", "answered_below")
                .unset("the message is delivered at once", "deliver_at_millis")
                .unset("only publishTo chooses a queue", "queue")
                .write(sdk -> sdk.topic("mails").publish(message).await());
        var taken = root.topic("mails").take("sender", 1, Duration.ZERO).await().getFirst();

        var fetched = trace(MessagingGrpc.getFetchMethod())
                .unset("only a dead letter has one", "messages.failure")
                .unset("only a delivery has them", "messages.attempt", "messages.handle", "messages.expires_millis")
                .notInSdk("the SDK sends it with the acknowledgement", "messages.handle")
                .notInSdk("readers continue after their last message", "next_offset")
                .notInCtl("reading delivers nothing", "messages.attempt", "messages.expires_millis")
                .read(
                        sdk -> fields(sdk.topic("mails")
                                .fetch(taken.queue(), 1, 1, 0, Duration.ZERO)
                                .await()
                                .getFirst()),
                        "topic read mails --limit 1 --offset 1 --queue " + taken.queue());

        var expected =
                List.of("body", "id", "order key", "tag", message.keys(), message.properties(), message.sentAt());
        assertThat(fetched).startsWith(expected.toArray());
        assertThat(fields(taken)).startsWith(expected.toArray());
        assertThat(taken.attempt()).isOne();
        assertThat(taken.expiresAt()).isAfter(taken.storedAt());
    }

    static List<Object> fields(ReceivedMessage of) {
        List<Object> all = new ArrayList<>(List.of(of.text(), of.id(), of.orderKey(), of.tag(), of.keys()));
        all.addAll(List.of(of.properties(), of.sentAt(), of.storedAt(), of.queue(), of.offset()));
        all.addAll(List.of(of.attempt(), of.expiresAt(), of.failure()));
        return all;
    }

    @Test
    void namespacesReleasesCanariesAndDrafts() throws IOException {
        var name = distinct(new ConfigName("acme", "shop", "test", "east", "limits"));
        var file = distinct(new ConfigFile(ConfigFile.Format.JSON, "{\"port\": 1}", Map.of("team", "sales")));
        var next = new ConfigFile(ConfigFile.Format.JSON, "{\"port\": 2}", Map.of("team", "web"));
        var rule = distinct(new ConfigAdmin.CanaryRule(List.of("10.0.0.1"), List.of("beta"), List.of("north"), 3));
        var settings = distinct(new ConfigSettings(
                "limits of the shop", true, new ConfigName("acme", "base", "prod", "west", "common"), 1, 40, "{}"));
        var admin = root.configAdmin();
        long first = admin.publish(List.of(new ConfigAdmin.Publication(name, file, 0)), "first")
                .await();
        trace(ConfigsGrpc.getPublishMethod())
                .write(sdk -> sdk.configAdmin()
                        .publish(List.of(new ConfigAdmin.Publication(name, next, first)), "second")
                        .await());
        long current = admin.rollBack(name, first, "too high").await();
        trace(ConfigsGrpc.getStartCanaryMethod())
                .write(sdk -> sdk.configAdmin()
                        .startCanary(name, "running", next, rule, 9, ofHours(5), "try it")
                        .await());
        var others = new ConfigAdmin.CanaryRule(List.of(), List.of("alpha"), List.of(), 0);
        admin.startCanary(name, "halted", next, others, 1, Duration.ZERO, "try it too")
                .await();
        trace(ConfigsGrpc.getPutSettingsMethod())
                .write(sdk -> sdk.configAdmin()
                        .saveSettings(name, settings, 0, "be careful")
                        .await());
        long draft = trace(ConfigsGrpc.getSaveDraftMethod())
                .write(sdk -> sdk.configAdmin()
                        .drafts()
                        .save(name, next, file.text(), "again")
                        .await())
                .revision();
        Instant later = Instant.now().plus(ofHours(6)).truncatedTo(ChronoUnit.MILLIS);
        try (Althing ann = connect("ann")) {
            ann.configAdmin().drafts().review(name, draft, true, "fine").await();
            admin.drafts().release(name, draft, later, "tonight").await();
            ann.configs()
                    .subscribe(
                            name,
                            _ -> {
                                throw new IllegalArgumentException("no such port");
                            },
                            ConfigOptions.defaults()
                                    .client("shop-1")
                                    .zone("south")
                                    .labels("alpha"));
            Waiting.until(() -> admin.describe(name).await().clients().stream()
                    .anyMatch(each -> each.release() == current && each.status().equals("REFUSED")));

            String options = " --org acme --app shop --env test --cluster east -n limits";
            var found = trace(ConfigsGrpc.getDescribeMethod())
                    .unset("only a scheduled release that has failed has it", "draft.problem")
                    .unset("a canary has a file of its own", "canaries.release.source")
                    .read(sdk -> sdk.configAdmin().describe(name).await(), "config show" + options);
            var history = trace(ConfigsGrpc.getHistoryMethod())
                    .read(sdk -> sdk.configAdmin().history(name, 0, 5).await(), "config history --limit 5" + options);
            var listed = trace(ConfigsGrpc.getListMethod())
                    .read(sdk -> sdk.configAdmin().list(List.of(), "").await().namespaces(), "config list");

            assertThat(found.releases().getFirst())
                    .extracting("revision", "kind", "source", "file", "user", "reason")
                    .containsExactly(current, "ROLLBACK", first, file, "root", "too high");
            assertThat(history).contains(found.releases().getFirst());
            assertThat(found.canaries())
                    .filteredOn("name", "running")
                    .singleElement()
                    .extracting("release.file", "release.reason", "rule", "haltAfterFailures")
                    .containsExactly(next, "try it", rule, 9);
            assertThat(found.settings()).isEqualTo(settings);
            assertThat(found.draft())
                    .extracting("revision", "file", "base", "user", "reason", "releaseAt", "approvedBy")
                    .containsExactly(draft, next, current, "root", "again", later, List.of("ann"));
            assertThat(found.clients())
                    .singleElement()
                    .extracting("client", "ip", "zone", "labels")
                    .containsExactly("shop-1", "127.0.0.1", "south", List.of("alpha"));
            assertThat(listed).contains(new ConfigAdmin.Summary(name, current, true, 2, 1));
        }
    }

    @Test
    void servicesAndInstances() throws IOException {
        var options = InstanceOptions.of("orders", "10.0.0.2", 8080)
                .tags(List.of("blue"))
                .zone("north")
                .weight(7);
        var check =
                distinct(new HealthCheck(HealthCheck.Kind.TCP, endpoint().substring(7), ofHours(1), ofSeconds(50), 3));
        trace(ServicesGrpc.getRegisterMethod())
                .unset("only Consul's API creates nodes with other names", "instance.id.node")
                .unset("an operator's instance stays without heartbeats", "lease")
                .unset("the SDK uses the defaults", "instance.warning_weight", "checks.successes_before_passing")
                .write(sdk -> sdk.serviceAdmin()
                        .register(options.id("starting")
                                .state(ServiceInstance.State.STARTING)
                                .check(check))
                        .await());

        try (var registration = root.services().register(options.id("slow"))) {
            registration
                    .report(ServiceInstance.Health.WARNING, "the disk is slow")
                    .await();
            var report = trace(ServicesGrpc.getListInstancesMethod())
                    .unset("only the copy of another data centre has it", "stale_millis")
                    .unset("no instance is adjusted here", "adjusted", "adjusted.node", "adjusted.name")
                    .notInSdk("only the console offers a reset by it", "adjusted", "adjusted.node", "adjusted.name")
                    .unset("the member measures it coarsely", "instances.age_millis")
                    .unset("EveryForeignFieldTest sets them", "instances.overdue", "failing.notes")
                    .notInSdk(
                            "subscribers warm up by it, and it would make equal instances differ",
                            "instances.age_millis")
                    .notInSdk("it changes when an equal instance is registered again", "instances.lease")
                    .notInCtl("datacenters shows it", "stale_millis")
                    .read(sdk -> sdk.serviceAdmin().report("orders").await(), "services show orders");
            var services = trace(ServicesGrpc.getListMethod())
                    .unset("only the copy of another data centre has it", "stale_millis")
                    .notInSdk("the list of data centres has it", "stale_millis")
                    .read(sdk -> sdk.serviceAdmin().services("").await(), "services list");

            assertThat(report.instances())
                    .contains(new ServiceInstance(
                            "orders",
                            "sdk-orders",
                            "slow",
                            "10.0.0.2",
                            8080,
                            ServiceInstance.State.UP,
                            ServiceInstance.Health.WARNING,
                            7,
                            List.of("blue"),
                            Map.of("zone", "north"),
                            ""));
            assertThat(report.failing())
                    .singleElement()
                    .extracting("instance", "output")
                    .containsExactly("slow", "the disk is slow");
            assertThat(services).containsExactly(new ServiceAdmin.ServiceSummary("orders", List.of("blue"), 2, 1));
        }
    }

    @Test
    void sessionsHoldersAndWaiters() throws IOException {
        var options = distinct(new SessionOptions(ofSeconds(300), ofSeconds(2), "printer"));
        trace(SessionsGrpc.getOpenMethod())
                .write(sdk -> sdk.sessions().open(options).await());
        try (Althing ann = connect("ann")) {
            var session = ann.sessions().open(options).await();
            var semaphore = ann.locks().semaphore("printers", 5);
            semaphore.permits(3).in(session).acquire().await();
            semaphore.permits(4).priority(7).in(session).acquire();
            ann.locks().election("manager").campaign(Bytes.of("10.0.0.3")).await();
            var admin = root.coordinationAdmin();
            Waiting.until(() ->
                    admin.resource(ResourceKind.SEMAPHORE, "printers").await().waitingTotal() > 0);

            List<HeldResource> resources = trace(LocksGrpc.getListMethod())
                    .notInSdk("the order of the waiters shows it", "resources.state.waiting.place")
                    .read(
                            sdk -> sdk.coordinationAdmin()
                                    .resources(List.of(), "")
                                    .toList(),
                            "lock list");
            List<OpenSession> sessions = trace(SessionsGrpc.getListMethod())
                    .read(sdk -> sdk.coordinationAdmin().sessions().toList(), "session list");

            assertThat(resources).extracting(HeldResource::name).containsExactly("printers", "manager");
            assertThat(resources.getFirst().permits()).isEqualTo(5);
            assertThat(resources.getFirst().holders())
                    .singleElement()
                    .extracting("session", "permits", "label")
                    .containsExactly(session.id(), 3, "printer");
            assertThat(resources.getFirst().waiting())
                    .singleElement()
                    .extracting("session", "permits", "priority")
                    .containsExactly(session.id(), 4, 7);
            assertThat(resources.getLast().holders().getFirst().value()).isEqualTo(Bytes.of("10.0.0.3"));
            assertThat(sessions)
                    .filteredOn("id", session.id())
                    .singleElement()
                    .extracting("user", "label", "ttl", "lockDelay")
                    .containsExactly("ann", "printer", options.ttl(), options.lockDelay());
        }
    }

    /// Leaves a stuck saga, a checked message and two TCC transactions. Returns the calls by
    /// actions.
    private static Map<String, Call> runTransactions() throws IOException {
        root.messagingAdmin().create(TopicSettings.of("parcels")).await();
        Map<String, Call> calls = new ConcurrentHashMap<>();
        var transactions = root.transactions().with(OPTIONS);
        try (var _ = transactions.participate("bank", call -> {
            calls.put(call.action(), call);
            return call.action().equals("debit") ? Reply.done("receipt") : Reply.retry("closed");
        })) {
            trace(TransactionsGrpc.getBeginMethod())
                    .unset("only a prepared message has it", "check")
                    .unset("only a forward call to a topic has one", "branches.backward.order_key")
                    .unset("the SDK sends a saga as a whole", "more")
                    .write(sdk -> sdk.transactions()
                            .with(OPTIONS)
                            .start(Saga.of("saga").step(PAY).step(SHIP).step(ANNOUNCE))
                            .await());
            try (var tcc = transactions.tcc("tcc")) {
                tcc.attempt(Branch.of("seat", Target.worker("bank", "debit")), _ -> Reply.done());
                tcc.commit();
            }
            transactions.whenOver("tcc").await();
            transactions.tcc("cancelled", PAY).rollback("sold out");
            transactions
                    .with(OPTIONS.timeout(ofMillis(1)))
                    .prepare(
                            new io.althing.client.transaction.Message("message", SHIP.forward(), Bytes.EMPTY, ""),
                            CHECK);
            Waiting.until(() -> transactions.describe("saga").await().summary().stuck() > 0
                    && transactions.describe("message").await().summary().checks() > 0);
        }
        return calls;
    }

    @Test
    void transactionsAndBranches() throws IOException {
        Map<String, Call> calls = runTransactions();

        List<TransactionSummary> listed = trace(TransactionsGrpc.getListMethod())
                .unset("only a forward call to a topic has one", "transactions.check.order_key")
                .notInSdk("only a forward call to a topic has one", "transactions.check.order_key")
                .read(
                        sdk -> sdk.transactionAdmin()
                                .list(null, false, "", 0)
                                .await()
                                .transactions(),
                        "tx list");
        String[] orderKeys = {"summary.check.order_key", "branches.spec.backward.order_key"};
        var found = trace(TransactionsGrpc.getGetMethod())
                .unset("only a forward call to a topic has one", orderKeys)
                .unset("only clients of Seata lock rows", "branches.locks")
                .unset("only more than 2 MiB are shortened", "branches.shortened")
                .unset("no compensation succeeds here", "branches.times.backward_ended_millis")
                .notInSdk("only a forward call to a topic has one", orderKeys)
                .read(
                        sdk -> listed.stream()
                                .map(each ->
                                        sdk.transactions().describe(each.id()).await())
                                .toList(),
                        "tx show saga");

        assertThat(listed).extracting(TransactionSummary::id).containsExactly("cancelled", "message", "saga", "tcc");
        assertThat(listed.get(0).reason()).isEqualTo("sold out");
        assertThat(listed.get(1).check()).isEqualTo(CHECK);
        var saga = found.get(2);
        assertThat(saga.summary())
                .extracting("application", "user", "retryPolicy", "deadline")
                .containsExactly(
                        "shop",
                        "root",
                        OPTIONS.retryPolicy(),
                        saga.summary().began().plus(OPTIONS.timeout()));
        assertThat(saga.branches().getFirst()).extracting("branch", "result").containsExactly(PAY, Bytes.of("receipt"));
        assertThat(saga.branches().getLast().branch()).isEqualTo(ANNOUNCE);
        assertThat(saga.branches().get(1)).extracting("after", "answer").containsExactly(List.of("pay"), "closed");
        assertThat(calls.get("send"))
                .isEqualTo(new Call(
                        "saga",
                        "ship",
                        TransactionKind.SAGA,
                        Call.Direction.FORWARD,
                        "send",
                        1,
                        Call.Tried.UNKNOWN,
                        SHIP.input(),
                        new TreeMap<>(Map.of("pay", Bytes.of("receipt"))),
                        saga.summary().began().toEpochMilli()));
    }

    @Test
    void limitsOfUsersAndRoles() throws IOException {
        Map<LimitKind, Long> ofRole = Map.of(LimitKind.WATCHES, 5L);
        Map<LimitKind, Long> ofUser = Map.of(LimitKind.CONNECTIONS, 7L);
        root.access().addRole("apps").await();
        root.access().addUser("bob", FieldTrace.PASSWORD).await();
        root.access().grantRole("bob", "apps").await();
        trace(LimitsGrpc.getSetMethod())
                .write(sdk -> List.of(
                        sdk.limits().setForRole("apps", ofRole).await(),
                        sdk.limits().setForUser("bob", ofUser).await()));

        var listed = trace(LimitsGrpc.getListMethod())
                .unset("only users have it", "roles.in_force")
                .notInSdk("only users have it", "roles.in_force")
                .read(sdk -> sdk.limits().list().await(), "limit show");

        assertThat(listed).extracting(Limits.Entry::own).containsExactly(ofRole, ofUser);
        assertThat(listed.getLast().inForce()).containsAllEntriesOf(ofRole).containsAllEntriesOf(ofUser);
    }

    @Test
    void znodes() throws IOException {
        var stat = new Znode.Stat(
                11,
                12,
                Instant.ofEpochMilli(13),
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                15,
                17,
                19,
                0,
                4,
                1,
                21);
        var acl = List.of(distinct(new Znode.Acl(3, "ip", "10.0.0.4")));
        var node = distinct(new Znode("/app", Optional.of(Bytes.of("data")), acl, Znode.Kind.TTL, ofHours(7), stat));
        var child = new Znode("/app/child", Optional.empty(), acl, Znode.Kind.PERSISTENT, Duration.ZERO, stat);
        root.znodes().beginImport("an ensemble").await();
        trace(ZnodesGrpc.getImportNodesMethod())
                .unset("ephemeral nodes are not imported", "nodes.stat.ephemeral_owner")
                .write(sdk -> sdk.znodes()
                        .importNodes(List.of(node, child), List.of("/gone"))
                        .await());

        var found = trace(ZnodesGrpc.getGetMethod())
                .unset("ephemeral nodes are not imported", "stat.ephemeral_owner")
                .read(sdk -> sdk.znodes().get("/app").await(), "zk get /app");

        assertThat(found).isEqualTo(node);
    }
}
