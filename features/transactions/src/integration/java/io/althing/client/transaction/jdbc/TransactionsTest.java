package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.transaction.BarrierEntry;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.BranchDescription;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.CallHandler;
import io.althing.client.transaction.Codec;
import io.althing.client.transaction.HttpCalls;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Participant;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.SagaDefinition;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionAdmin;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.TransactionSummary.State;
import io.althing.client.transaction.Transactions;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transactions with real members and a database. Each failure of a program is made by leaving out
/// the steps that it would have done next.
@AlthingTest(members = 3, flags = "--participant-networks=127.0.0.0/8")
@Timeout(120)
@Tag("extended")
class TransactionsTest {
    private static final DatabaseUnderTest DATABASE = DatabaseUnderTest.H2;

    /// H2 keeps no prepared branches of a program that fails.
    private static final DatabaseUnderTest XA_DATABASE = DatabaseUnderTest.POSTGRESQL;

    /// Fast enough for a test, and slow enough for a busy machine.
    private static final RetryPolicy OFTEN = new RetryPolicy(Duration.ofMillis(20), Duration.ofMillis(200), 3, 0);

    private Althing althing;
    private Transactions transactions;
    private JdbcBarrier barrier;

    @BeforeEach
    void open(TestCluster cluster) throws SQLException {
        for (int member = 0; member < cluster.size(); member++) {
            cluster.restart(member);
        }
        cluster.leader();
        althing = cluster.connect();
        transactions = althing.transactions().with(TransactionOptions.of("test").retryPolicy(OFTEN));
        barrier = new JdbcBarrier(DATABASE.reset().dataSource());
    }

    @AfterEach
    void close() {
        althing.close();
    }

    /// What the cluster does at the timeout. A busy machine could make the test miss a short one.
    private void rollBack(String id) {
        althing.transactionAdmin().decide(id, false, "a test").await();
    }

    private JdbcWork<Reply, SQLException> add(int amount) {
        return connection -> {
            DatabaseUnderTest.add(connection, amount);
            return Reply.done();
        };
    }

    @Test
    void aSagaRunsInOrderAndPassesResultsOn() {
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        var definition = SagaDefinition.of("count", Codec.of(Object::toString, Integer::valueOf))
                .step("add", (call, number) -> Reply.done("" + (number + 1)), null)
                .step(
                        "double",
                        (call, number) -> {
                            calls.add(call.branch());
                            return Reply.done(
                                    "" + 2 * Integer.parseInt(call.result("add").utf8()));
                        },
                        null);
        try (Participant steps = transactions.participate(definition)) {
            assertThat(steps.name()).isEqualTo("count");
            TransactionDescription end =
                    transactions.run(definition.saga("count-1", 20)).await();
            assertThat(end.isCommitted()).isTrue();
            assertThat(end.result("double").utf8()).isEqualTo("42");
            // To start it again has no effect.
            assertThat(transactions.run(definition.saga("count-1", 20)).await()).isEqualTo(end);
            assertThat(calls).containsExactly("double");
            assertThatThrownBy(() ->
                            transactions.start(definition.saga("count-1", 21)).await())
                    .isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void aRefusedStepUndoesThoseBeforeItInReverseOrder() {
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        CallHandler handler = call -> {
            calls.add(call.branch() + " " + call.direction());
            boolean isRefused = call.branch().equals("c") && call.direction() == Call.Direction.FORWARD;
            return isRefused ? Reply.refused("sold out") : Reply.done();
        };
        Target target = Target.worker("trip", "");
        Saga saga = Saga.of("trip-1");
        for (String step : List.of("a", "b", "c", "d")) {
            saga = saga.step(Branch.of(step, target).undoneBy(target));
        }
        try (Participant participant = transactions.participate("trip", handler)) {
            assertThat(participant.name()).isEqualTo("trip");
            TransactionDescription end = transactions.run(saga).await();
            assertThat(end.state()).isEqualTo(State.ROLLED_BACK);
            assertThat(end.summary().reason()).isEqualTo("step c was refused: sold out");
        }
        // An earlier call of the refused step could have taken effect without a response, so it is undone, too.
        assertThat(calls)
                .containsExactly("a FORWARD", "b FORWARD", "c FORWARD", "c BACKWARD", "b BACKWARD", "a BACKWARD");
    }

    @Test
    void aSagaContinuesWhenTheLeaderFails(TestCluster cluster) throws Exception {
        CountDownLatch isRunning = new CountDownLatch(1);
        CountDownLatch isFailed = new CountDownLatch(1);
        CallHandler handler = call -> barrier.run(call, connection -> {
            isRunning.countDown();
            isFailed.await();
            return add(-10).run(connection);
        });
        Target target = Target.worker("bank", "").timeout(Duration.ofSeconds(60));
        try (Participant participant = transactions.participate("bank", handler)) {
            transactions
                    .start(Saga.of("transfer-1")
                            .step(Branch.of("first", target))
                            .step(Branch.of("second", target)))
                    .await();
            isRunning.await();
            cluster.stop(cluster.leader());
            isFailed.countDown();
            assertThat(transactions.whenOver("transfer-1").await().isCommitted())
                    .isTrue();
            Waiting.until(participant::isConnected);
        }
        assertThat(DATABASE.balance()).isEqualTo(80);
    }

    private CallHandler account() {
        return call -> switch (call.direction()) {
            case TRY -> barrier.run(call, add(-10));
            case FORWARD -> barrier.run(call, add(0));
            case BACKWARD -> barrier.run(call, add(10));
            case CHECK -> Reply.retry("no messages");
        };
    }

    private static Branch account(String name) {
        Target target = Target.worker("account", "");
        return Branch.of(name, target).undoneBy(target);
    }

    @Test
    void tccConfirmsAfterTheCommitAndCancelsAfterAnException() throws Exception {
        try (Participant participant = transactions.participate("account", account())) {
            String committed;
            try (OpenTransaction order = transactions.tcc()) {
                committed = order.id();
                order.attempt(account("a"), account()::handle);
                order.attempt(account("b"), account()::handle);
                order.commit();
            }
            assertThat(transactions.whenOver(committed).await().isCommitted()).isTrue();
            assertThat(DATABASE.balance()).isEqualTo(80);

            String[] failed = new String[1];
            assertThatThrownBy(() -> {
                        try (OpenTransaction order = transactions.tcc(account("a"), account("b"))) {
                            failed[0] = order.id();
                            order.attempt(account("a"), account()::handle);
                            order.attempt(account("b"), call -> Reply.refused("the account is closed"));
                            order.commit();
                        }
                    })
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("the account is closed");
            assertThat(transactions.whenOver(failed[0]).await().state()).isEqualTo(State.ROLLED_BACK);
            assertThat(DATABASE.balance()).isEqualTo(80);
            assertThat(participant.name()).isEqualTo("account");
        }
    }

    @Test
    void anApplicationThatFailsBeforeItsDecisionIsRolledBackAndALateTryIsRefused() throws Exception {
        try (Participant participant = transactions.participate("account", account())) {
            OpenTransaction order = transactions.tcc(account("a"), account("b"));
            order.attempt(account("a"), account()::handle);
            rollBack(order.id());
            assertThat(transactions.whenOver(order.id()).await().state()).isEqualTo(State.ROLLED_BACK);
            assertThat(DATABASE.balance()).isEqualTo(100);
            assertThatThrownBy(() -> order.attempt(account("b"), account()::handle))
                    .hasMessageContaining("undone before");
            assertThatThrownBy(order::commit)
                    .isInstanceOfSatisfying(
                            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("DECIDED"));
            assertThat(DATABASE.balance()).isEqualTo(100);
            assertThat(participant.name()).isEqualTo("account");
        }
    }

    @Test
    void theBranchOfAJoinedServiceThatDiedInTryPreventsTheCommit() throws Exception {
        Branch service = Branch.of("service", Target.worker("account", ""));
        try (var _ = transactions.participate("account", account())) {
            String id;
            try (OpenTransaction order = transactions.tcc()) {
                id = order.id();
                assertThatThrownBy(() -> order.attempt(service, call -> {
                            transactions.join(call).add(account("orphan"));
                            throw new IOException("the connection was reset");
                        }))
                        .isInstanceOf(IOException.class);
                order.attempt(service, call -> transactions.join(call).attempt(account("second"), account()::handle));
                assertThatThrownBy(order::commit)
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                e -> assertThat(e.reason()).isEqualTo("TRY_UNKNOWN"))
                        .hasMessageContaining("orphan");
            }
            assertThat(transactions.whenOver(id).await().state()).isEqualTo(State.ROLLED_BACK);
            assertThat(DATABASE.balance()).isEqualTo(100);
        }
    }

    @Test
    void anUnknownDecisionIsTheSameForAllParticipants(TestCluster cluster) throws Exception {
        AlthingOptions options = AlthingOptions.defaults().timeout(Duration.ofSeconds(5));
        try (Participant participant = transactions.participate("account", account());
                Althing impatient = cluster.connect(options)) {
            OpenTransaction order = impatient.transactions().tcc(account("a"), account("b"));
            order.attempt(account("a"), account()::handle);
            order.attempt(account("b"), account()::handle);
            int leader = cluster.leader();
            cluster.stop((leader + 1) % 3);
            cluster.stop((leader + 2) % 3);
            assertThatThrownBy(order::commit)
                    .isInstanceOfAny(UnknownOutcomeException.class, UnavailableException.class);
            cluster.restart((leader + 1) % 3);
            try {
                rollBack(order.id());
            } catch (RefusedException e) {
                assertThat(e.reason()).isEqualTo("DECIDED");
            }
            State end = transactions.whenOver(order.id()).await().state();
            assertThat(DATABASE.balance()).isEqualTo(end == State.COMMITTED ? 80 : 100);
            assertThat(participant.name()).isEqualTo("account");
        }
    }

    @Test
    void participantsOverHttpGetTheSameCalls() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/account", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            HttpCalls.Response response = HttpCalls.serve(exchange.getRequestHeaders()::getFirst, body, account());
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body().toArray());
            exchange.close();
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/account";
        Branch branch = Branch.of("a", Target.url(url)).undoneBy(Target.url(url));
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (boolean isCommit : new boolean[] {false, true}) {
                String id;
                try (OpenTransaction order = transactions.tcc(branch)) {
                    id = order.id();
                    order.attempt(branch, call -> HttpCalls.post(http, URI.create(url), call));
                    assertThat(DATABASE.balance()).isEqualTo(90);
                    if (isCommit) {
                        order.commit();
                    }
                }
                assertThat(transactions.whenOver(id).await().isCommitted()).isEqualTo(isCommit);
                assertThat(DATABASE.balance()).isEqualTo(isCommit ? 90 : 100);
            }
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aParticipantWithoutADatabaseAsksTheCluster() {
        Queue<BarrierEntry> entries = new ConcurrentLinkedQueue<>();
        CallHandler handler = call -> {
            entries.add(transactions.enter(call).await());
            entries.add(transactions.enter(call).await());
            return Reply.done();
        };
        Target target = Target.worker("mail", "");
        try (Participant participant = transactions.participate("mail", handler)) {
            OpenTransaction order = transactions.tcc(Branch.of("mail", target).undoneBy(target));
            order.rollback("a test");
            transactions.whenOver(order.id()).await();
            assertThat(entries).containsExactly(BarrierEntry.NOTHING_TO_UNDO, BarrierEntry.NOTHING_TO_UNDO);
            Call late = Call.of(order.id(), "mail", TransactionKind.TCC, Call.Direction.TRY);
            assertThat(transactions.enter(late).await()).isEqualTo(BarrierEntry.TOO_LATE);
            entries.clear();

            transactions.send(Message.to(target).id("mail-1")).await();
            transactions.whenOver("mail-1").await();
            assertThat(entries).containsExactly(BarrierEntry.FIRST, BarrierEntry.REPEATED);
            assertThat(participant.name()).isEqualTo("mail");
        }
    }

    private Participant receiver(AtomicInteger received) {
        return transactions.participate("receiver", call -> {
            received.incrementAndGet();
            return Reply.done();
        });
    }

    @Test
    void aMessageIsSentIfAndOnlyIfItsSenderCommits() throws Exception {
        AtomicInteger received = new AtomicInteger();
        Target target = Target.worker("receiver", "");
        try (Participant receiver = receiver(received);
                MessageSender sender = MessageSender.open(transactions, "orders", DATABASE.dataSource())) {
            sender.send(Message.to(target).id("order-1"), add(-10));
            assertThat(transactions.whenOver("order-1").await().isCommitted()).isTrue();
            assertThatThrownBy(() -> sender.send(Message.to(target).id("order-2"), connection -> {
                        DatabaseUnderTest.add(connection, -10);
                        throw new IllegalStateException("a bug");
                    }))
                    .hasMessage("a bug");
            assertThat(transactions.whenOver("order-2").await().state()).isEqualTo(State.ROLLED_BACK);
            assertThatThrownBy(() -> sender.send(Message.to(target).id("order-1"), add(-10)))
                    .isInstanceOf(RefusedException.class);
            assertThat(receiver.name()).isEqualTo("receiver");
        }
        assertThat(received).hasValue(1);
        assertThat(DATABASE.balance()).isEqualTo(90);
    }

    @Test
    void theClusterAsksForTheMessagesOfASenderThatFailed() throws Exception {
        AtomicInteger received = new AtomicInteger();
        Transactions impatient = transactions.with(
                TransactionOptions.of("test").retryPolicy(OFTEN).timeout(Duration.ofMillis(300)));
        Target check = Target.worker("orders", "check");
        Message message = Message.to(Target.worker("receiver", ""));
        for (String id : List.of("committed", "missing")) {
            OpenTransaction abandoned = impatient.prepare(message.id(id), check);
            assertThat(abandoned.id()).isEqualTo(id);
        }
        try (Connection connection = DATABASE.connect()) {
            connection.setAutoCommit(false);
            barrier.enterSender(connection, "committed");
            connection.commit();
        }
        try (Participant receiver = receiver(received);
                MessageSender restarted = MessageSender.open(transactions, "orders", DATABASE.dataSource())) {
            assertThat(transactions.whenOver("committed").await().isCommitted()).isTrue();
            assertThat(transactions.whenOver("missing").await().state()).isEqualTo(State.ROLLED_BACK);
            // Its database transaction was only slow.
            assertThatThrownBy(() -> restarted.send(message.id("missing"), add(-10)))
                    .isInstanceOf(RefusedException.class);
            assertThat(receiver.name()).isEqualTo("receiver");
        }
        assertThat(received).hasValue(1);
        assertThat(DATABASE.balance()).isEqualTo(100);
    }

    @Test
    void anOutboxDeliversOnceAndInTheOrderOfAKey(TestCluster cluster) throws Exception {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        CallHandler handler = call -> barrier.run(call, connection -> {
            received.add(call.input().utf8());
            return Reply.done();
        });
        int count = 20;
        try (Participant receiver = transactions.participate("receiver", handler);
                OutboxRelay first = OutboxRelay.start(transactions, DATABASE.dataSource());
                OutboxRelay second = OutboxRelay.start(transactions, DATABASE.dataSource())) {
            for (int i = 0; i < count; i++) {
                try (LocalTransaction local = LocalTransaction.begin(DATABASE.dataSource())) {
                    Message message = Message.to(Target.worker("receiver", ""));
                    Outbox.add(local.connection(), message.key("a").body("a" + i));
                    Outbox.add(local.connection(), Message.to(message.target()).body("b" + i));
                    if (i % 2 == 0) {
                        local.commit();
                    }
                }
                if (i == count / 2) {
                    cluster.stop(cluster.leader());
                }
            }
            first.wake();
            second.wake();
            Waiting.until(() -> received.size() == count);
            assertThat(receiver.name()).isEqualTo("receiver");
            Waiting.until(() -> isOutboxEmpty());
        }
        assertThat(received).hasSize(count).doesNotHaveDuplicates();
        assertThat(received.stream().filter(each -> each.startsWith("a")))
                .containsExactly("a0", "a2", "a4", "a6", "a8", "a10", "a12", "a14", "a16", "a18");
    }

    private static boolean isOutboxEmpty() {
        try {
            return DATABASE.number("SELECT COUNT(*) FROM althing_outbox") == 0;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private XaSession session(String id) throws SQLException {
        XaDatabase database = new XaDatabase(XA_DATABASE.xaDataSource());
        return new XaSession(transactions, "bank", id, Map.of("a", database, "b", database));
    }

    private XaTransactions xa() throws SQLException {
        return XaTransactions.open(
                transactions, "bank", Map.of("a", XA_DATABASE.xaDataSource(), "b", XA_DATABASE.xaDataSource()));
    }

    private static void insert(XaTransactions.Connections connections) throws SQLException {
        for (String database : List.of("a", "b")) {
            DatabaseUnderTest.execute(connections.get(database), "INSERT INTO account VALUES (1)");
        }
    }

    private static int accounts() throws SQLException {
        return XA_DATABASE.number("SELECT COUNT(*) FROM account");
    }

    @Test
    void databasesCommitTogetherOrNotAtAll() throws Exception {
        XA_DATABASE.reset();
        try (XaTransactions xa = xa()) {
            xa.run(connections -> {
                insert(connections);
                return null;
            });
            assertThat(accounts()).isEqualTo(3);
            assertThatThrownBy(() -> xa.run(connections -> {
                        insert(connections);
                        throw new IllegalStateException("a bug");
                    }))
                    .hasMessage("a bug");
            assertThat(accounts()).isEqualTo(3);
        }
    }

    @Test
    void anotherProgramFinishesWhatAProgramHasPrepared() throws Exception {
        XA_DATABASE.reset();
        XaSession undecided = session("undecided");
        insert(undecided);
        undecided.prepare();
        rollBack("undecided");
        XaSession committed = session("committed-xa");
        insert(committed);
        committed.prepare();
        committed.decide();
        assertThat(accounts()).isEqualTo(1);
        try (XaTransactions restarted = xa()) {
            assertThat(transactions.whenOver("committed-xa").await().isCommitted())
                    .isTrue();
            assertThat(transactions.whenOver("undecided").await().state()).isEqualTo(State.ROLLED_BACK);
            assertThat(accounts()).isEqualTo(3);
            assertThat(new XaDatabase(XA_DATABASE.xaDataSource()).prepared("bank"))
                    .isEmpty();
            assertThat(restarted).isNotNull();
        }
    }

    @Test
    void anOperatorCannotCommitDatabasesThatHaveNotPrepared() throws Exception {
        XA_DATABASE.reset();
        try (XaSession working = session("working")) {
            DatabaseUnderTest.add(working.get("a"), 1);
            assertThatThrownBy(() -> althing.transactionAdmin()
                            .decide("working", true, "a test")
                            .await())
                    .isInstanceOf(RefusedException.class);
        }
    }

    /// PostgreSQL then takes PREPARE and COMMIT for a rollback, without an error.
    private static void ignoreAnError(Connection connection) {
        assertThatThrownBy(() -> DatabaseUnderTest.execute(connection, "SELECT 1 / 0"))
                .isInstanceOf(SQLException.class);
    }

    @Test
    void noDatabaseCommitsIfOneHasRolledBackAfterAnIgnoredError() throws Exception {
        XA_DATABASE.reset();
        try (XaTransactions xa = xa()) {
            assertThatThrownBy(() -> xa.run(connections -> {
                        insert(connections);
                        ignoreAnError(connections.get("b"));
                        return null;
                    }))
                    .isInstanceOf(SQLException.class);
        }
        assertThat(accounts()).isEqualTo(1);
    }

    @Test
    void noMessageIsSentIfTheDatabaseHasRolledBackAfterAnIgnoredError() throws Exception {
        try (MessageSender sender =
                MessageSender.open(transactions, "orders", XA_DATABASE.reset().dataSource())) {
            Message message = Message.to(Target.worker("receiver", "")).id("ignored-error");
            assertThatThrownBy(() -> sender.send(message, connection -> {
                        ignoreAnError(connection);
                        return null;
                    }))
                    .isInstanceOf(SQLException.class);
        }
        assertThat(transactions.whenOver("ignored-error").await().state()).isEqualTo(State.ROLLED_BACK);
    }

    /// The cluster has rolled back already, so it makes no further call.
    @Test
    void aBranchThatIsPreparedTooLateIsRolledBackByTheNextStart() throws Exception {
        XA_DATABASE.reset();
        XaSession late = session("late");
        insert(late);
        rollBack("late");
        try (XaTransactions other = xa()) {
            transactions.whenOver("late").await();
            assertThat(other).isNotNull();
        }
        late.prepare();
        XaDatabase database = new XaDatabase(XA_DATABASE.xaDataSource());
        assertThat(database.prepared("bank")).hasSize(2);
        try (XaTransactions restarted = xa()) {
            Waiting.until(() -> preparedIn(database) == 0);
            assertThat(restarted).isNotNull();
        }
        late.close();
        assertThat(accounts()).isEqualTo(1);
    }

    @Test
    void aClosedProgramDoesNotUseItsDatabasesAnyMore() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answered = new CountDownLatch(1);
        XADataSource slow = (XADataSource) Proxy.newProxyInstance(
                XADataSource.class.getClassLoader(), new Class<?>[] {XADataSource.class}, (self, method, arguments) -> {
                    asked.countDown();
                    answered.await();
                    throw new SQLException("no connection");
                });
        XaTransactions xa = XaTransactions.open(transactions, "slow", Map.of("a", slow));
        asked.await();
        Thread closing = Thread.ofPlatform().start(xa::close);
        Waiting.until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
        assertThat(closing.isAlive()).as("close waits for the database").isTrue();
        answered.countDown();
        closing.join();
    }

    private static int preparedIn(XaDatabase database) {
        try {
            return database.prepared("bank").size();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anotherMessageWithTheSameIdIsRefused() {
        Target target = Target.worker("receiver", "");
        try (Participant _ = receiver(new AtomicInteger())) {
            Message message = Message.to(target).id("twice").body("first");
            transactions.send(message).await();
            transactions.send(message).await();
            assertThatThrownBy(() -> transactions.send(message.body("second")).await())
                    .isInstanceOfSatisfying(
                            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("EXISTS"));
            transactions.whenOver("twice").await();
        }
    }

    @Test
    void anOperatorFindsAndFinishesAStuckTransaction() {
        TransactionAdmin admin = althing.transactionAdmin();
        transactions
                .send(Message.to(Target.worker("missing", "").timeout(Duration.ofMillis(20)))
                        .id("stuck"))
                .await();
        Waiting.until(() -> admin.list(null, true, "", 1_000).await().transactions().stream()
                .anyMatch(each -> each.id().equals("stuck")));
        Supplier<BranchDescription> described =
                () -> transactions.describe("stuck").await().branches().getFirst();
        // On a busy machine, an attempt can end with its timeout before the missing program is noticed.
        Waiting.until(() -> described.get().answer().contains("missing"));
        BranchDescription branch = described.get();
        assertThat(branch.isStuck()).isTrue();
        admin.retry("stuck", branch.branch().name()).await();
        admin.resolve("stuck", branch.branch().name(), "delivered by hand").await();
        TransactionDescription end = transactions.whenOver("stuck").await();
        assertThat(end.isCommitted()).isTrue();
        assertThat(end.branches().getFirst().state()).isEqualTo(BranchDescription.State.RESOLVED);
        assertThat(admin.list(State.COMMITTED, false, "", 1_000).await().transactions())
                .extracting(each -> each.id())
                .contains("stuck");
    }
}
