package io.althing.example.demo.scene;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Sends a message to the warehouse for each placed order. It checks that every placed order is
/// shipped, and that no other order is.
public final class ShippingScene extends Scene {
    private static final String PREFIX = "order ";

    /// A client that sends and receives the messages of one topic.
    public interface Messages {
        void send(String text) throws Exception;

        void subscribe(String group, Consumer<String> handler) throws Exception;

        /// Returns whether a message has had two effects although the client promises exactly one.
        default boolean hasShippedTwice() {
            return false;
        }
    }

    private final OrderLedger ledger;
    private final Messages messages;

    /// The shipped orders. This is a set because a message can be delivered twice.
    private final Set<Long> shipped = ConcurrentHashMap.newKeySet();

    public ShippingScene(OrderLedger ledger, Messages messages, String group) throws Exception {
        this.ledger = ledger;
        this.messages = messages;
        messages.subscribe(group, text -> {
            // Ignore other messages, because users may send their own messages to the topic.
            if (text.matches(PREFIX + "\\d{1,18}")) {
                long order = Long.parseLong(text.substring(PREFIX.length()));
                check(ledger.isPlaced(order), text + " was shipped, but not placed");
                shipped.add(order);
            }
        });
    }

    @Override
    public void step() throws Exception {
        check(!messages.hasShippedTwice(), "one message has caused two shipments");
        for (Long order = ledger.toShip().peek();
                order != null;
                order = ledger.toShip().peek()) {
            messages.send(PREFIX + order);
            ledger.toShip().remove();
        }
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(50);
    }

    @Override
    public boolean settle() throws Exception {
        step();
        return ledger.isClosed() && shipped.size() == ledger.totals().placed();
    }

    @Override
    public String counts() {
        int count = shipped.size();
        long placed = ledger.totals().placed();
        return placed + " placed" + (placed == count ? " = " : ", ") + count + " shipped";
    }
}
