package io.althing.example.demo.scene;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Records what the stock and payment services have done for each order, in place of their
/// databases. It tolerates repeated calls, and a reservation that arrives after its cancellation.
/// Thread-safe.
public final class OrderLedger {
    /// The card of every seventh order is declined, so that transactions are undone too.
    private static final int DECLINED_EVERY = 7;

    /// A service that takes part in each order.
    public enum Part {
        STOCK,
        PAYMENT
    }

    private enum State {
        RESERVED,
        CONFIRMED,
        CANCELLED
    }

    /// The numbers of orders by outcome.
    ///
    /// @param open the orders for which a service still holds a reservation
    /// @param inconsistent the number of violations, such as a part that was confirmed without a
    ///     reservation, or an order that was both confirmed and cancelled
    record Totals(long placed, long undone, long open, long inconsistent) {}

    private final Map<Long, Map<Part, State>> orders = new HashMap<>();
    private final Queue<Long> toShip = new ConcurrentLinkedQueue<>();
    private long illegalCalls;
    private volatile boolean isClosed;

    /// Reserves one part of an order. Returns false if the card is declined or the part was already
    /// cancelled.
    public synchronized boolean reserve(Part part, long order) {
        boolean isDeclined = part == Part.PAYMENT && order % DECLINED_EVERY == 0;
        return !isDeclined && parts(order).computeIfAbsent(part, _ -> State.RESERVED) != State.CANCELLED;
    }

    public synchronized void confirm(Part part, long order) {
        State before = parts(order).put(part, State.CONFIRMED);
        if (before == null || before == State.CANCELLED) {
            illegalCalls++;
        } else if (before == State.RESERVED && isPlaced(order)) {
            toShip.add(order);
        }
    }

    public synchronized void cancel(Part part, long order) {
        if (parts(order).put(part, State.CANCELLED) == State.CONFIRMED) {
            illegalCalls++;
        }
    }

    private Map<Part, State> parts(long order) {
        return orders.computeIfAbsent(order, _ -> new EnumMap<>(Part.class));
    }

    /// Returns whether both services have confirmed the order.
    synchronized boolean isPlaced(long order) {
        Map<Part, State> parts = orders.getOrDefault(order, Map.of());
        return parts.get(Part.STOCK) == State.CONFIRMED && parts.get(Part.PAYMENT) == State.CONFIRMED;
    }

    synchronized Totals totals() {
        long placed = 0;
        long undone = 0;
        long open = 0;
        long mixed = 0;
        for (var order : orders.entrySet()) {
            if (isPlaced(order.getKey())) {
                placed++;
            } else if (order.getValue().containsValue(State.RESERVED)) {
                open++;
            } else if (order.getValue().containsValue(State.CONFIRMED)) {
                mixed++;
            } else {
                undone++;
            }
        }
        return new Totals(placed, undone, open, mixed + illegalCalls);
    }

    /// Returns the placed orders for which no message was sent yet.
    Queue<Long> toShip() {
        return toShip;
    }

    /// Notes that no further order will be placed.
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }
}
