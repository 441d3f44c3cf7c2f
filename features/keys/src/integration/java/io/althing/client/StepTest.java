package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.TopicMessage;
import io.althing.client.coordination.AtomicChanges;
import io.althing.client.coordination.Grant;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.RefusedException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.keys.StepHandler;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.RetryMode;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.testkit.TestCluster;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Atomic steps through the SDK and the native API, as a user of the team `shop`. Each test has names
/// of its own.
@Timeout(120)
class StepTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final String GROUP = "shop-billing";
    private static final TransactionOptions SAGAS = TransactionOptions.of("shop");

    private static TestCluster cluster;
    private static Althing root;
    private static Althing shop;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4");
        try (Althing setup = cluster.connect()) {
            setup.teams().add("shop").await();
            setup.access().addRole("root").await();
            for (String name : List.of("root", "shop")) {
                setup.access().addUser(name, "secret").await();
            }
            setup.access().grantRole("root", "root").await();
            setup.access().grantRole("shop", "shop:writer").await();
            setup.access().enable().await();
        }
        root = cluster.connect(AlthingOptions.defaults().login("root", "secret"));
        shop = cluster.connect(AlthingOptions.defaults().login("shop", "secret"));
    }

    @AfterAll
    static void stop() {
        List.of(root, shop).forEach(Althing::close);
        cluster.close();
    }

    private static Topic topic(String name, String... texts) {
        root.messagingAdmin().create(TopicSettings.of(name)).await();
        Stream.of(texts)
                .forEach(text -> root.topic(name).publish(NewMessage.of(text)).await());
        return shop.topic(name);
    }

    private static List<String> texts(Topic topic) {
        return topic.fetch(0, 0, 1_000, 0, Duration.ZERO).await().stream()
                .map(ReceivedMessage::text)
                .toList();
    }

    private static Optional<String> value(String key) {
        return root.kv().get(key).await().map(each -> each.value().utf8());
    }

    private static Saga saga(String id) {
        return Saga.of(id).step(Branch.of("ship", Target.worker("shop-warehouse", "ship")));
    }

    private static <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        KeysNetwork network = shop.shards().network();
        return network.await(network.send(List.of(), method, request, RetryMode.WRITE));
    }

    private static void assertRefused(String reason, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private static PublishRequest numbered(Topic topic, long sequence, String text) {
        return PublishRequest.newBuilder()
                .setTopic(topic.name())
                .setProducer(topic.name())
                .setSequence(sequence)
                .addMessages(TopicMessage.newBuilder().setBody(ByteString.copyFromUtf8(text)))
                .build();
    }

    private static CommitRequest creation(String key, PublishRequest message) {
        return CommitRequest.newBuilder()
                .addKeys(KeyChange.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setExpectedRevision(-1))
                .addMessages(message)
                .build();
    }

    @Test
    void aCommitWithAUsedNumberIsNotAppliedByHalf() {
        Topic topic = topic("shop-half");
        CommitRequest first = creation("shop/half/1", numbered(topic, 7, "first"));
        CommitResponse response = call(MessagingGrpc.getCommitMethod(), first);

        assertRefused(
                "NUMBER_USED",
                () -> call(MessagingGrpc.getCommitMethod(), creation("shop/half/2", numbered(topic, 7, "second"))));
        assertRefused("NUMBER_USED", () -> call(MessagingGrpc.getPublishMethod(), first.getMessages(0)));
        assertThat(call(MessagingGrpc.getCommitMethod(), first)).isEqualTo(response);
        assertThat(value("shop/half/2")).isEmpty();
        assertThat(texts(topic)).containsExactly("first");
    }

    @Test
    void aRepeatedPublicationGetsItsFirstResponse() {
        Topic topic = topic("shop-again", "earlier");
        PublishResponse first = call(MessagingGrpc.getPublishMethod(), numbered(topic, 1, "a"));
        call(MessagingGrpc.getPublishMethod(), numbered(topic, 2, "b"));

        assertThat(call(MessagingGrpc.getPublishMethod(), numbered(topic, 1, "a")))
                .isEqualTo(first.toBuilder().setRepeated(true).build());
        assertRefused("NUMBER_USED", () -> call(MessagingGrpc.getPublishMethod(), numbered(topic, 1, "other")));
        assertThat(texts(topic)).containsExactly("earlier", "a", "b");
    }

    @Test
    void aTransactionIsRecognisedAsAWhole() {
        Topic topic = topic("shop-whole");
        var id = KeyTransactionId.newBuilder()
                .setDeadlineMillis(call(KeyTransactionsGrpc.getReadMethod(), ReadKeysRequest.getDefaultInstance())
                                .getTimeMillis()
                        + 100_000);
        var request = CommitKeysRequest.newBuilder()
                .setTransaction(id.setId(1))
                .addWrites(KeyWrite.newBuilder().setKey(ByteString.copyFromUtf8("shop/whole/1")))
                .addMessages(numbered(topic, 1, "first"));
        var commit = KeyTransactionsGrpc.getCommitMethod();
        CommitKeysResponse first = call(commit, request.build());
        assertThat(call(commit, request.build())).isEqualTo(first);

        request.addWrites(KeyWrite.newBuilder().setKey(ByteString.copyFromUtf8("shop/whole/2")));
        assertRefused("ENDED", () -> call(commit, request.build()));
        assertRefused(
                "NUMBER_USED",
                () -> call(commit, request.setTransaction(id.setId(2)).build()));
        assertThat(value("shop/whole/2")).isEmpty();
        assertThat(texts(topic)).containsExactly("first");
    }

    @Test
    void competingHandlersProcessEachOrderOnce() {
        List<String> all =
                IntStream.rangeClosed(1, 20).mapToObj(Integer::toString).toList();
        Topic orders = topic("shop-orders", all.toArray(String[]::new));
        Topic invoices = topic("shop-invoices");
        StepHandler handler = (order, step) -> {
            long sum = step.get("shop/sum")
                    .map(each -> Long.parseLong(each.value().utf8()))
                    .orElse(0L);
            step.put("shop/sum", Long.toString(sum + Long.parseLong(order.text())));
            step.publish(invoices.name(), NewMessage.of(order.text()));
            step.start(saga("shop-ship-" + order.text()), SAGAS);
            if (order.text().equals("7") && order.attempt() == 1) {
                throw new IllegalStateException("on purpose");
            }
        };
        try (var _ = shop.process(orders.name(), GROUP, handler);
                var _ = shop.process(orders.name(), GROUP, handler)) {
            Waiting.until(() -> texts(invoices).size() >= all.size());
        }

        assertThat(texts(invoices)).containsExactlyInAnyOrderElementsOf(all);
        assertThat(value("shop/sum")).contains("210");
        all.forEach(order -> shop.transactions().describe("shop-ship-" + order).await());
        assertThat(orders.take(GROUP, 10, Duration.ZERO).await()).isEmpty();
    }

    @Test
    void onlyTheConsumerThatHasAMessageCanCommit() {
        Topic topic = topic("shop-moved", "order");
        ReceivedMessage lost = topic.take(GROUP, 1, LONG).await().getFirst();
        ReceivedMessage expiring =
                topic.renew(GROUP, lost, Duration.ofMillis(1)).await();
        ReceivedMessage current = topic.take(GROUP, 1, LONG).await().getFirst();

        assertRefused(
                "HANDLE_EXPIRED",
                () -> shop.changes()
                        .acknowledge(expiring)
                        .put("shop/moved", "late")
                        .commit()
                        .await());
        shop.changes().acknowledge(current).put("shop/moved", "once").commit().await();
        assertRefused(
                "HANDLE_EXPIRED",
                () -> shop.transact(step -> {
                    step.acknowledge(current);
                    step.put("shop/moved", "twice");
                    return true;
                }));
        assertThat(value("shop/moved")).contains("once");
    }

    @Test
    void aCommitNeedsItsLockAndKeepsIt() {
        Topic topic = topic("shop-held");
        var lock = shop.locks().lock("shop/held");
        Grant kept = lock.acquire().await();
        Grant released = shop.locks().lock("shop/released").acquire().await();
        shop.transact(step -> {
            step.requireHeld(kept);
            step.release(released);
            step.publishAt(topic.name(), Instant.now().plusMillis(1), NewMessage.of("delayed"));
            return true;
        });
        assertThat(topic.take(GROUP, 1, LONG).await()).hasSize(1);
        assertThat(root.locks().lock("shop/held").tryAcquire().await()).isEmpty();
        assertThat(root.locks().lock("shop/released").tryAcquire().await()).isPresent();

        kept.release().await();
        try (Grant _ = lock.acquire().await()) {
            assertThatThrownBy(() -> shop.changes()
                            .requireHeld(kept)
                            .put("shop/held", "x")
                            .commit()
                            .await())
                    .isInstanceOf(NotHeldException.class);
        }
        assertThat(value("shop/held")).isEmpty();
    }

    @Test
    void aRefusedPartLeavesTheMessageWithItsConsumer() {
        Topic topic = topic("shop-parts", "order");
        ReceivedMessage order = topic.take(GROUP, 1, LONG).await().getFirst();
        long revision = shop.changes()
                .put("shop/parts", "1")
                .start(saga("shop-known"), SAGAS)
                .commit()
                .await();
        Supplier<AtomicChanges> step =
                () -> shop.changes().acknowledge(order).publish(topic.name(), NewMessage.of("next"));

        assertRefused(
                "EXISTS",
                () -> step.get().start(saga("shop-known"), SAGAS).commit().await());
        assertRefused(
                "KEY_CHANGED",
                () -> step.get().requireUnchanged("shop/parts", 0).commit().await());
        step.get().requireUnchanged("shop/parts", revision).commit().await();
        assertThat(texts(topic)).containsExactly("order", "next");
    }

    @Test
    void eachPartNeedsThePermissionOfItsOwnCall() {
        topic("bank-orders", "secret");
        Topic own = topic("shop-denied", "order");
        ReceivedMessage ofTopic =
                root.topic("bank-orders").take(GROUP, 1, LONG).await().getFirst();
        ReceivedMessage ofGroup =
                root.topic(own.name()).take("bank-billing", 1, LONG).await().getFirst();
        Grant grant = root.locks().lock("bank/vault").acquire().await();
        Saga ofWorker = Saga.of("shop-denied").step(Branch.of("pay", Target.worker("bank-teller", "pay")));
        List<UnaryOperator<AtomicChanges>> changes = List.of(
                each -> each.acknowledge(ofTopic),
                each -> each.acknowledge(ofGroup),
                each -> each.requireHeld(grant),
                each -> each.requireUnchanged("bank/balance", 0),
                each -> each.publish("bank-orders", NewMessage.of("x")),
                each -> each.start(saga("denied"), TransactionOptions.of("bank")),
                each -> each.start(ofWorker, SAGAS));
        List<Consumer<KeyTransaction>> steps = List.of(
                each -> each.acknowledge(ofTopic),
                each -> each.acknowledge(ofGroup),
                each -> each.requireHeld(grant),
                each -> each.start(saga("denied"), TransactionOptions.of("bank")),
                each -> each.start(ofWorker, SAGAS));

        for (var part : changes) {
            assertThatThrownBy(() -> part.apply(shop.changes().put("shop/denied", "x"))
                            .commit()
                            .await())
                    .isInstanceOf(AccessDeniedException.class);
        }
        for (var part : steps) {
            assertThatThrownBy(() -> shop.transact(step -> {
                        step.put("shop/denied", "x");
                        part.accept(step);
                        return true;
                    }))
                    .isInstanceOf(AccessDeniedException.class);
        }
        assertThat(value("shop/denied")).isEmpty();
    }

    @Test
    void aSagaInACommitCannotReachAForbiddenNetwork() {
        Saga saga = Saga.of("metadata").step(Branch.of("read", Target.url("http://169.254.169.254/")));

        assertThatThrownBy(() -> shop.changes().start(saga, SAGAS).commit().await())
                .isInstanceOf(InvalidRequestException.class);
    }
}
