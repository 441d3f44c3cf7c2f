package io.althing.feature.keys.simulation;

import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.simulation.check.Checks;
import io.althing.store.StoreView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The orders of a [StepRun], what its clients were told, and the check of the effects.
///
/// To process an order, a consumer moves money between two accounts, counts the order in a key,
/// publishes an invoice and a delayed reminder, and begins a saga. Each attempt has a name of its
/// own in these effects, so that nothing but the acknowledgement can prevent a second effect.
final class OrderEffects {
    static final int ORDERS = 30;
    static final int ACCOUNTS = 3;
    static final List<String> TOPICS = List.of("orders", "invoices", "reminders");
    static final String GROUP = "shop";

    /// The key that counts the orders of the holders of the lock. Only the lock protects it.
    static final String JOURNAL = "journal";

    /// The prefix of the keys that are written by commits which must be refused.
    static final String FORBIDDEN = "forbidden/";

    private final Set<String> committed = new TreeSet<>();
    private final Set<String> refused = new TreeSet<>();
    private final Set<String> shipped = new TreeSet<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private int attempts;

    static String payer(int order) {
        return "account/" + order % ACCOUNTS;
    }

    static String payee(int order) {
        return "account/" + (order + 1 + order / ACCOUNTS % (ACCOUNTS - 1)) % ACCOUNTS;
    }

    static String counter(int order) {
        return "processed/" + order;
    }

    static Saga saga(String attempt) {
        return Saga.of(attempt).step(Branch.of("ship", Target.worker("warehouse", "ship")));
    }

    String newAttempt(int order, boolean hasLock) {
        return order + (hasLock ? "-locked-" : "-") + attempts++;
    }

    void committed(String attempt) {
        committed.add(attempt);
        count("steps committed");
    }

    void refused(String attempt, String reason) {
        refused.add(attempt);
        count("steps refused with " + reason);
    }

    void shipped(String attempt) {
        shipped.add(attempt);
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    SortedMap<String, Long> counts() {
        return counts;
    }

    /// Checks that each order has exactly one effect of each kind, all from the same attempt.
    void check(StoreView store, Map<String, Long> keys) {
        var messages = new MessagingReader(store.keys(MessagingModule.NUMBER));
        List<Integer> all = IntStream.rangeClosed(1, ORDERS).boxed().toList();
        requireEqual("the published orders", ordersOf(texts(messages, "orders")), all);
        List<String> invoices = texts(messages, "invoices");
        requireEqual("the orders with an invoice", ordersOf(invoices), all);
        // A reminder can still wait, because its date follows the wall clocks, which differ by up to an hour.
        var waiting = MessagingTables.SCHEDULED
                .all()
                .scan(store.keys(MessagingModule.NUMBER))
                .map(row -> text(row.value().message()));
        requireEqual(
                "the reminders",
                Stream.concat(texts(messages, "reminders").stream(), waiting)
                        .sorted()
                        .toList(),
                invoices);
        var sagas = new TransactionReader(store.keys(TransactionsModule.NUMBER));
        requireEqual("the sagas", sagas.ids("").sorted().toList(), invoices);
        requireEqual("the shipments", List.copyOf(shipped), invoices);
        requireEqual(
                "the confirmed steps without an effect",
                committed.stream().filter(each -> !invoices.contains(each)).toList(),
                List.of());
        requireEqual(
                "the refused steps with an effect",
                refused.stream().filter(invoices::contains).toList(),
                List.of());
        var expected = new TreeMap<String, Long>();
        for (int order : all) {
            expected.merge(payer(order), (long) -order, Long::sum);
            expected.merge(payee(order), (long) order, Long::sum);
            expected.put(counter(order), 1L);
        }
        invoices.stream().filter(each -> each.contains("locked")).forEach(_ -> expected.merge(JOURNAL, 1L, Long::sum));
        requireEqual("the keys", keys, expected);
    }

    private static List<String> texts(MessagingReader reader, String topic) {
        return reader.messages(topic, 0, 0, 1_000, 1 << 20).stream()
                .map(each -> text(each.message()))
                .sorted()
                .toList();
    }

    private static String text(Message message) {
        return new String(message.body().array(), StandardCharsets.UTF_8);
    }

    private static List<Integer> ordersOf(List<String> attempts) {
        return attempts.stream()
                .map(each -> Integer.valueOf(each.replaceAll("-.*", "")))
                .sorted()
                .toList();
    }

    static void requireEqual(String what, Object found, Object expected) {
        Checks.require(found.equals(expected), () -> what + " are " + found + ", and should be " + expected);
    }
}
