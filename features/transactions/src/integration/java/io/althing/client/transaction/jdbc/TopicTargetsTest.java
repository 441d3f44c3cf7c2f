package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.Transactions;
import io.althing.testkit.AlthingTest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What outboxes, checked messages and sagas send to topics, and where their failures show.
@AlthingTest
@Timeout(120)
@Tag("extended")
class TopicTargetsTest {
    private static final DatabaseUnderTest DATABASE = DatabaseUnderTest.H2;
    private static final RetryPolicy OFTEN = new RetryPolicy(Duration.ofMillis(20), Duration.ofMillis(200), 3, 0);

    private Althing althing;
    private Transactions transactions;

    @BeforeEach
    void open(Althing client) throws SQLException {
        althing = client;
        transactions = althing.transactions().with(TransactionOptions.of("test").retryPolicy(OFTEN));
        DATABASE.reset();
    }

    private Target topic(String name, TopicSettings.Type type) {
        althing.messagingAdmin().create(TopicSettings.of(name).type(type)).await();
        return Target.topic(name);
    }

    private static void add(Message message) throws SQLException {
        try (LocalTransaction local = LocalTransaction.begin(DATABASE.dataSource())) {
            Outbox.add(local.connection(), message);
            local.commit();
        }
    }

    /// Returns the failure of each row; an empty text for none.
    private static List<String> failures() {
        try (Connection connection = DATABASE.connect();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT COALESCE(failure, '') FROM althing_outbox ORDER BY position")) {
            List<String> failures = new ArrayList<>();
            while (rows.next()) {
                failures.add(rows.getString(1));
            }
            return failures;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private List<ReceivedMessage> stored(String topic) {
        return althing.topic(topic).fetch(0, 0, 10, 0, Duration.ZERO).await();
    }

    @Test
    void anOrderedGroupGetsTheMessagesOfAKeyInTheirOrderAfterAFailure() throws SQLException {
        Target target = topic("steps", TopicSettings.Type.ANY);
        althing.messagingAdmin()
                .create(GroupSettings.of("steps").ordered().delays(Duration.ofMillis(200), Duration.ofMillis(200)))
                .await();
        for (int i = 0; i < 6; i++) {
            add(Message.to(target).key("k").body("" + i));
        }
        try (var _ = OutboxRelay.start(transactions, DATABASE.dataSource())) {
            Waiting.until(() -> failures().isEmpty());
        }
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        try (var _ = althing.topic("steps").subscribe("steps", message -> {
            if (message.text().equals("1") && message.attempt() == 1) {
                throw new IllegalStateException("on purpose");
            }
            processed.add(message.text());
        })) {
            Waiting.until(() -> processed.size() == 6);
        }
        assertThat(processed).containsExactly("0", "1", "2", "3", "4", "5");
    }

    @Test
    void aMessageThatItsTopicDoesNotAcceptStaysUntilItsRowIsCorrected() throws SQLException {
        add(Message.to(topic("fifo", TopicSettings.Type.ORDERED)).body("a"));
        try (var _ = OutboxRelay.start(transactions, DATABASE.dataSource());
                Connection connection = DATABASE.connect()) {
            Waiting.until(() -> !failures().contains(""));
            assertThat(failures()).singleElement().asString().contains("the topic fifo", "order key");

            DatabaseUnderTest.execute(connection, "UPDATE althing_outbox SET order_key = 'k', failure = NULL");

            Waiting.until(() -> failures().isEmpty());
        }
        assertThat(stored("fifo")).extracting(ReceivedMessage::orderKey).containsExactly("k");
    }

    @Test
    void rowsShowWhyTheirDeliveriesFailUntilTheySucceed() throws SQLException {
        add(Message.to(Target.topic("missing")).body("a"));
        add(Message.to(Target.worker("mail", "send")).key("k").body("b"));
        var isUp = new AtomicBoolean();
        try (var _ = transactions.participate("mail", _ -> isUp.get() ? Reply.done() : Reply.retry("no mail server"));
                var _ = OutboxRelay.start(transactions, DATABASE.dataSource())) {
            Waiting.until(() -> failures().size() < 2
                    || failures().getLast().contains("no mail server")
                            && !failures().contains(""));
            assertThat(failures()).hasSize(2).allMatch(each -> each.startsWith("retrying: "));
            assertThat(failures().getFirst()).contains("there is no topic missing");

            topic("missing", TopicSettings.Type.ANY);
            isUp.set(true);

            Waiting.until(() -> failures().isEmpty());
        }
        assertThat(stored("missing")).extracting(ReceivedMessage::text).containsExactly("a");
    }

    @Test
    void aCheckedMessageKeepsItsKeyAndIsRefusedBeforeTheWorkWithoutOne() throws SQLException {
        Message message =
                Message.to(topic("checked", TopicSettings.Type.ORDERED)).body("a");
        var hasWorked = new AtomicBoolean();
        try (var sender = MessageSender.open(transactions, "sender", DATABASE.dataSource())) {
            assertThatThrownBy(() -> sender.send(message, _ -> hasWorked.getAndSet(true)))
                    .isInstanceOf(InvalidRequestException.class);
            assertThat(hasWorked).isFalse();
            sender.send(message.key("k"), _ -> hasWorked.getAndSet(true));
        }
        transactions.whenOver(message.id()).await();
        assertThat(stored("checked")).singleElement().satisfies(stored -> {
            assertThat(stored.id()).isEqualTo(message.id());
            assertThat(stored.orderKey()).isEqualTo("k");
        });
    }

    @Test
    void theStepsOfASagaHaveOrderKeysAndIdsOfTheirOwn() {
        Target target = topic("saga", TopicSettings.Type.ORDERED);
        Branch first = Branch.of("a", target).orderKey("k");
        var over = transactions
                .run(Saga.of("trip").step(first).step(Branch.of("b", target).orderKey("k")))
                .await();
        assertThat(over.branches().getFirst().branch()).isEqualTo(first);
        assertThat(stored("saga"))
                .extracting(each -> each.id() + " " + each.orderKey())
                .containsExactly("trip/a k", "trip/b k");
    }

    @Test
    void whatCanHaveNoEffectIsRefused() {
        Target target = topic("refusals", TopicSettings.Type.ANY);
        assertThatThrownBy(() -> transactions
                        .send(Message.to(Target.worker("mail", "send")).key("k"))
                        .await())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("outbox");
        assertThatThrownBy(() -> transactions
                        .start(Saga.of("undone").step(Branch.of("a", target).undoneBy(target)))
                        .await())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("only forward calls");
    }
}
