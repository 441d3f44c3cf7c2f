package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.jdbc.JdbcBarrier;
import java.sql.Connection;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/// A barrier that runs each call in a new Spring database transaction. The work joins that
/// transaction, and the barrier's row is written in it too.
public final class DatabaseBarrier implements Barrier {
    private final DataSource dataSource;
    private final PlatformTransactionManager transactionManager;
    private final JdbcBarrier barrier;

    /// Creates the barrier.
    ///
    /// @param transactionManager the transaction manager of `dataSource`
    public DatabaseBarrier(DataSource dataSource, PlatformTransactionManager transactionManager) {
        this.dataSource = dataSource;
        this.transactionManager = transactionManager;
        this.barrier = new JdbcBarrier(dataSource);
    }

    @Override
    public Reply run(Call call, Work work) throws Exception {
        if (call.direction() == Call.Direction.CHECK) {
            return barrier.check(call.transaction());
        }
        // Use a new transaction, because the reservation must be committed before the overall decision.
        TransactionStatus status = transactionManager.getTransaction(
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
        Reply reply;
        try {
            reply = runOnce(call, work);
        } catch (Throwable e) {
            transactionManager.rollback(status);
            throw e;
        }
        if (reply.outcome() == Reply.Outcome.DONE) {
            transactionManager.commit(status);
            return reply;
        }
        transactionManager.rollback(status);
        return barrier.refuse(call, reply);
    }

    private Reply runOnce(Call call, Work work) throws Exception {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            Optional<Reply> earlier = barrier.enter(connection, call);
            if (earlier.isPresent()) {
                return earlier.get();
            }
            Reply reply = work.run();
            if (reply.outcome() == Reply.Outcome.DONE) {
                barrier.store(connection, call, reply);
            }
            return reply;
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }
}
