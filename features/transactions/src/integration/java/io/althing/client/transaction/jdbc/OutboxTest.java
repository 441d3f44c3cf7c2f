package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.transaction.Message;
import io.althing.client.transaction.Target;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// The rows of the outbox. [TransactionsTest] has the relay.
@ParameterizedClass
@EnumSource
@Timeout(120)
@Tag("extended")
class OutboxTest {
    private static final int ALL = 100;

    @Parameter
    private DatabaseUnderTest database;

    @BeforeEach
    void open() throws SQLException {
        database.reset();
    }

    private static Message message(String id, String key) {
        return Message.to(Target.worker("mail", "order-created"))
                .id(id)
                .key(key)
                .body("for " + id);
    }

    private void add(Message... messages) throws SQLException {
        try (LocalTransaction local = LocalTransaction.begin(database.dataSource())) {
            for (Message each : messages) {
                Outbox.add(local.connection(), each);
            }
            local.commit();
        }
    }

    private static List<String> ids(List<Outbox.Row> rows) {
        return rows.stream().map(row -> row.message().id()).toList();
    }

    @Test
    void aMessageIsReadAsItWasWritten() throws SQLException {
        Message message = message("1", "customer-4");
        add(message);
        try (LocalTransaction local = LocalTransaction.beginReadCommitted(database.dataSource())) {
            assertThat(Outbox.take(local.connection(), 0, ALL))
                    .extracting(Outbox.Row::message)
                    .containsExactly(message);
        }
    }

    @Test
    void relaysShareTheRowsAndKeepTheOrderOfAKey() throws SQLException {
        add(message("1", ""), message("2", "a"), message("3", "a"), message("4", ""), message("5", "b"));
        try (LocalTransaction first = LocalTransaction.beginReadCommitted(database.dataSource());
                LocalTransaction second = LocalTransaction.beginReadCommitted(database.dataSource())) {
            List<Outbox.Row> rows = Outbox.take(first.connection(), 0, 2);
            assertThat(ids(rows)).containsExactly("1", "2");
            assertThat(ids(Outbox.take(second.connection(), 0, ALL))).containsExactly("4", "5");
            for (Outbox.Row each : rows) {
                Outbox.delete(first.connection(), each);
            }
            first.commit();
            assertThat(ids(Outbox.take(second.connection(), 0, ALL))).contains("3");
        }
    }

    @Test
    void writersAreNotBlockedByARelay() throws SQLException {
        add(message("1", "a"));
        try (LocalTransaction relay = LocalTransaction.beginReadCommitted(database.dataSource())) {
            Outbox.take(relay.connection(), 0, ALL);
            add(message("2", "a"), message("3", ""));
            assertThat(ids(Outbox.take(relay.connection(), 0, ALL)))
                    .contains("3")
                    .doesNotContain("2");
        }
    }

    @Test
    void aRefusedMessageStaysAndHoldsBackItsKey() throws SQLException {
        add(message("1", "a"), message("2", "a"), message("3", ""));
        try (LocalTransaction relay = LocalTransaction.beginReadCommitted(database.dataSource())) {
            Outbox.fail(
                    relay.connection(), Outbox.take(relay.connection(), 0, ALL).getFirst(), "x".repeat(2_000));
            assertThat(ids(Outbox.take(relay.connection(), 0, ALL))).containsExactly("3");
            relay.commit();
        }
        assertThat(database.number("SELECT COUNT(*) FROM althing_outbox")).isEqualTo(3);
    }

    /// Such as one that another program has written. Others are sent all the same.
    @Test
    void anInvalidRowStaysWithTheReason() throws SQLException {
        add(message("1", ""), message("2", ""));
        try (Connection connection = database.connect()) {
            DatabaseUnderTest.execute(connection, "UPDATE althing_outbox SET timeout_millis = 0 WHERE id = '1'");
        }
        try (LocalTransaction relay = LocalTransaction.beginReadCommitted(database.dataSource())) {
            assertThat(ids(Outbox.take(relay.connection(), 0, ALL))).containsExactly("2");
            relay.commit();
        }
        assertThat(database.number("SELECT COUNT(*) FROM althing_outbox WHERE failure IS NOT NULL"))
                .isEqualTo(1);
    }

    @Test
    void rowsBehindThoseThatWaitForTheirReceiversAreTaken() throws SQLException {
        add(message("1", "a"), message("2", "b"), message("3", "c"));
        try (LocalTransaction relay = LocalTransaction.beginReadCommitted(database.dataSource())) {
            long last = Outbox.take(relay.connection(), 0, 2).getLast().position();
            assertThat(ids(Outbox.take(relay.connection(), last, 2))).containsExactly("3");
        }
    }

    @Test
    void autoCommitModeIsRefused() throws SQLException {
        try (Connection connection = database.connect()) {
            assertThatThrownBy(() -> Outbox.add(connection, message("1", "")))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("setAutoCommit(false)");
        }
    }
}
