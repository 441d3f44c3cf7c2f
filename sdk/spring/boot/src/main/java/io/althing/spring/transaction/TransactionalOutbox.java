package io.althing.spring.transaction;

import io.althing.client.transaction.Message;
import io.althing.client.transaction.Transactions;
import io.althing.client.transaction.jdbc.Outbox;
import io.althing.client.transaction.jdbc.OutboxRelay;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Sends messages if and only if the current database transaction commits:
///
/// ```java
/// @Transactional
/// public void order(int item) {
///     orders.save(new Order(item));
///     outbox.send(Message.to(Target.worker("mail", "order-created")).body("{\"item\": 42}"));
/// }
/// ```
///
/// A message is a row of the table `althing_outbox`, written in the same transaction. Each instance
/// of the application hands rows to the cluster, which delivers them.
public final class TransactionalOutbox implements SmartInitializingSingleton, DisposableBean {
    private final Transactions transactions;
    private final DataSource dataSource;
    private volatile @org.jspecify.annotations.Nullable OutboxRelay relay;

    public TransactionalOutbox(Transactions transactions, DataSource dataSource) {
        this.transactions = transactions;
        this.dataSource = dataSource;
    }

    @Override
    public void afterSingletonsInstantiated() {
        relay = OutboxRelay.start(transactions, dataSource);
    }

    /// Writes a message to the outbox in the current database transaction. It is sent after the
    /// commit.
    ///
    /// @throws IllegalStateException if there is no transaction; call this from a `@Transactional`
    ///     method
    public void send(Message message) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException("message '" + message.id()
                    + "' needs a database transaction: call send from a method with @Transactional");
        }
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            Outbox.add(connection, message);
        } catch (SQLException e) {
            throw new SQLExceptionSubclassTranslator().translate("write to the outbox", null, e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                wake();
            }
        });
    }

    private void wake() {
        OutboxRelay running = relay;
        if (running != null) {
            running.wake();
        }
    }

    @Override
    public void destroy() {
        OutboxRelay running = relay;
        if (running != null) {
            running.close();
        }
    }
}
