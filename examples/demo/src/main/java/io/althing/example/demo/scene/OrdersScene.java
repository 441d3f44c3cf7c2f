package io.althing.example.demo.scene;

import java.util.HashMap;
import java.util.Map;

/// Places each order as a transaction across the stock and payment services. It checks that an
/// order takes effect in both services or in neither, and that this matches what the customer was
/// told.
public final class OrdersScene extends Scene {
    /// Runs transactions whose participants write to the ledger.
    public interface Checkout {
        /// Places an order and returns whether it was committed. If this method throws, the outcome
        /// is unknown.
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
