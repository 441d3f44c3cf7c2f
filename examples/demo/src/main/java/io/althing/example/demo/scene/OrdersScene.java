package io.althing.example.demo.scene;

import java.util.HashMap;
import java.util.Map;

/// Each order is a transaction of the stock and the payment service. It must take effect in both or
/// in none, and as the customer was told.
public final class OrdersScene extends Scene {
    /// Runs transactions whose participants write to the ledger.
    public interface Checkout {
        /// Returns whether the order is committed. After an exception its outcome is unknown.
        boolean place(long order) throws Exception;
    }

    private final OrderLedger ledger;
    private final Checkout checkout;
    private final Map<Long, Boolean> outcomes = new HashMap<>();
    private long order;

    public OrdersScene(OrderLedger ledger, Checkout checkout) {
        this.ledger = ledger;
        this.checkout = checkout;
    }

    @Override
    public void step() throws Exception {
        order++;
        outcomes.put(order, checkout.place(order));
        checkedTotals();
    }

    @Override
    public boolean settle() {
        if (checkedTotals().open() > 0) {
            return false;
        }
        outcomes.forEach((each, isCommitted) ->
                check(ledger.isPlaced(each) == isCommitted, "order " + each + " did not end as the customer was told"));
        ledger.close();
        return true;
    }

    private OrderLedger.Totals checkedTotals() {
        OrderLedger.Totals totals = ledger.totals();
        check(totals.inconsistent() == 0, "an order was both confirmed and undone");
        return totals;
    }

    @Override
    public String counts() {
        OrderLedger.Totals totals = ledger.totals();
        return totals.placed() + " placed, " + totals.undone() + " undone, " + totals.open() + " open";
    }
}
