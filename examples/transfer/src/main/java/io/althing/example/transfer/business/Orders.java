package io.althing.example.transfer.business;

import io.althing.client.error.RefusedException;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.HttpCalls;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Orders of a shop. Each is a TCC transaction over three services: it writes the order, freezes
/// money of the customer, and reserves pieces of an item. Then all are confirmed, or all are
/// cancelled.
final class Orders implements Scenario {
    private static final int CUSTOMERS = 200;
    private static final long CENTS = 100_000;
    private static final int ITEMS = 50;
    private static final long PIECES = 400;
    private static final long PRICE = 250;
    private static final int PIECES_MAX = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public String noun() {
        return "orders";
    }

    @Override
    public List<Service> services() {
        return List.of(
                new OrderBook("orders"),
                new Reservations("account", CUSTOMERS, CENTS),
                new Reservations("stock", ITEMS, PIECES));
    }

    @Override
    public String id(int number) {
        return "order-" + number;
    }

    @Override
    public void execute(Transactions transactions, List<URI> urls, int number) {
        SplittableRandom random = new SplittableRandom(number);
        long pieces = random.nextLong(1, PIECES_MAX + 1);
        Amount price = new Amount(random.nextInt(1, CUSTOMERS + 1), pieces * PRICE);
        Amount item = new Amount(random.nextInt(1, ITEMS + 1), pieces);
        Branch orders = branch("orders", urls.get(0), price);
        Branch account = branch("account", urls.get(1), price);
        Branch stock = branch("stock", urls.get(2), item);
        try (OpenTransaction order = transactions.tcc(id(number), orders, account, stock)) {
            order.attempt(orders, call -> HttpCalls.post(http, urls.get(0), call));
            order.attempt(account, call -> HttpCalls.post(http, urls.get(1), call));
            order.attempt(stock, call -> HttpCalls.post(http, urls.get(2), call));
            order.commit();
        } catch (IOException | RefusedException _) {
            // A service is unreachable, or lacks the money or pieces. Closing the transaction rolls it back.
        }
        transactions.whenOver(id(number)).await();
    }

    private static Branch branch(String name, URI service, Amount amount) {
        Target target = Target.url(service.toString()).timeout(TIMEOUT);
        return Branch.of(name, target).undoneBy(target).input(amount.text());
    }

    @Override
    public List<Balance> balances(List<Connection> databases) throws SQLException {
        Connection orders = databases.get(0);
        Connection account = databases.get(1);
        Connection stock = databases.get(2);
        long paid = Reservations.used(account);
        return List.of(
                new Balance("cents of customers and shop", CUSTOMERS * CENTS, Reservations.total(account)),
                new Balance("pieces in stock and sold", ITEMS * PIECES, Reservations.total(stock)),
                new Balance("cents paid for confirmed orders", OrderBook.confirmedCents(orders), paid),
                new Balance("cents paid for sold pieces", Reservations.used(stock) * PRICE, paid),
                new Balance(
                        "reservations and orders that are not finished",
                        0,
                        Reservations.reserved(account) + Reservations.reserved(stock) + OrderBook.unfinished(orders)));
    }
}
