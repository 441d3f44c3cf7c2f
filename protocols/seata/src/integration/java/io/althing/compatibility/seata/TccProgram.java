package io.althing.compatibility.seata;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.integration.tx.api.util.ProxyUtil;
import org.apache.seata.rm.fence.SpringFenceHandler;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/// Confirms and cancels a TCC action with Seata's fence.
public final class TccProgram extends ClientProgram {
    private static final String FENCE = """
            CREATE TABLE tcc_fence_log (xid VARCHAR(128), branch_id BIGINT, action_name VARCHAR(64), status SMALLINT,
            gmt_create TIMESTAMP, gmt_modified TIMESTAMP, PRIMARY KEY (xid, branch_id))
            """;
    private static final int CONFIRMED = 2;

    /// What was called, with the amount of the first phase.
    private static final AtomicReference<String> CALLS = new AtomicReference<>("");

    /// Reserves stock. Seata makes a subclass of it.
    public static class Reservation implements ReserveAction {
        @Override
        public boolean reserve(
                BusinessActionContext context, @BusinessActionContextParameter(paramName = "amount") int amount) {
            CALLS.set("reserved " + amount);
            BusinessActionContextUtil.addContext("shelf", amount * 10);
            return true;
        }

        @Override
        public boolean confirm(BusinessActionContext context) {
            CALLS.getAndUpdate(calls -> calls + ", confirmed " + both(context));
            return true;
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            CALLS.getAndUpdate(calls -> calls + ", cancelled " + both(context));
            return true;
        }

        /// What the first phase was called with, and what it has added.
        private static String both(BusinessActionContext context) {
            return context.getActionContext("amount") + " from " + context.getActionContext("shelf");
        }
    }

    /// The client accepts one action of a name, and several tests run this program.
    private static ReserveAction action;

    @Override
    void run(List<String> urls, Runnable event) throws Exception {
        var bank = Bank.at(urls.getFirst(), 0);
        bank.execute(FENCE);
        SpringFenceHandler.setDataSource(bank.plain);
        SpringFenceHandler.setTransactionTemplate(
                new TransactionTemplate(new DataSourceTransactionManager(bank.plain)));
        if (action == null) {
            action = ProxyUtil.createProxy(new Reservation());
        }

        var confirmed = begin();
        check(action.reserve(null, 7), true);
        confirmed.commit();
        check(confirmed.getLocalStatus(), GlobalStatus.Committed);
        check(CALLS.get(), "reserved 7, confirmed 7 from 70");
        check(bank.number("SELECT status FROM tcc_fence_log"), CONFIRMED);

        var cancelled = begin();
        check(action.reserve(null, 8), true);
        cancelled.rollback();
        check(cancelled.getLocalStatus(), GlobalStatus.Rollbacked);
        check(CALLS.get(), "reserved 8, cancelled 8 from 80");
    }
}
