package io.althing.example.demo.client;

import io.althing.example.demo.scene.OrderLedger;
import io.althing.example.demo.scene.OrderLedger.Part;
import io.althing.example.demo.scene.OrdersScene;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.exception.TransactionException;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.integration.tx.api.util.ProxyUtil;
import org.apache.seata.rm.RMClient;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;

/// Places orders as TCC transactions with `seata-all`.
public final class SeataCheckout implements OrdersScene.Checkout {
    private static final String APPLICATION = "web-shop";

    /// The transaction group, as in `file.conf`.
    private static final String GROUP = "shop";

    private static final int TIMEOUT_MILLIS = 8_000;

    /// A branch of a transaction: the reservation at one service.
    @LocalTCC
    public interface Reservation {
        @TwoPhaseBusinessAction(name = "reserve", commitMethod = "confirm", rollbackMethod = "cancel")
        boolean reserve(String part, long order);

        boolean confirm(BusinessActionContext context);

        boolean cancel(BusinessActionContext context);
    }

    /// Implements the reservation on the ledger. Seata generates a subclass of this class, so it
    /// needs a constructor without arguments.
    public static class LedgerReservation implements Reservation {
        private OrderLedger ledger = new OrderLedger();

        @Override
        public boolean reserve(
                @BusinessActionContextParameter(paramName = "part") String part,
                @BusinessActionContextParameter(paramName = "order") long order) {
            return ledger.reserve(Part.valueOf(part), order);
        }

        @Override
        public boolean confirm(BusinessActionContext context) {
            ledger.confirm(part(context), order(context));
            return true;
        }

        @Override
        public boolean cancel(BusinessActionContext context) {
            ledger.cancel(part(context), order(context));
            return true;
        }

        private static Part part(BusinessActionContext context) {
            return Part.valueOf(String.valueOf(context.getActionContext("part")));
        }

        private static long order(BusinessActionContext context) {
            return Long.parseLong(String.valueOf(context.getActionContext("order")));
        }
    }

    private final Reservation reservation;

    public SeataCheckout(String grouplist, OrderLedger ledger) {
        System.setProperty("service.althing.grouplist", grouplist);
        TMClient.init(APPLICATION, GROUP);
        RMClient.init(APPLICATION, GROUP);
        var target = new LedgerReservation();
        target.ledger = ledger;
        reservation = ProxyUtil.createProxy(target);
    }

    /// Places an order. If this method throws before the commit takes effect, the cluster rolls the
    /// transaction back at its timeout.
    @Override
    public boolean place(long order) throws TransactionException {
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        try {
            transaction.begin(TIMEOUT_MILLIS, "order-" + order);
            for (Part part : Part.values()) {
                if (!reservation.reserve(part.name(), order)) {
                    transaction.rollback();
                    return false;
                }
            }
            transaction.commit();
            if (transaction.getLocalStatus() != GlobalStatus.Committed) {
                throw new TransactionException("the commit ended as " + transaction.getLocalStatus());
            }
            return true;
        } finally {
            RootContext.unbind();
        }
    }
}
