package io.althing.example.transfer.business;

import io.althing.client.transaction.Transactions;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// A business case of the example: a set of services, and the code that runs transactions across
/// them.
public interface Scenario {
    /// Returns the plural noun for this scenario's transactions, such as `orders`.
    String noun();

    List<Service> services();

    /// Returns the id under which the cluster stores the transaction with this number.
    String id(int number);

    /// Executes a transaction and returns when it has finished. Calling this method again with the
    /// same number continues the same transaction, which is needed after the program was killed.
    ///
    /// @param urls the URLs of the services, in the order of [#services]
    void execute(Transactions transactions, List<URI> urls, int number);

    /// Reads the totals that must match when no transaction is open.
    ///
    /// @param databases connections to the services' databases, in the order of [#services]
    List<Balance> balances(List<Connection> databases) throws SQLException;

    /// Two figures that must be equal.
    record Balance(String what, long expected, long actual) {
        public boolean isRight() {
            return expected == actual;
        }
    }

    /// Returns the scenario with the name that was given on the command line.
    ///
    /// @throws IllegalArgumentException if there is no such scenario
    static Scenario of(String name) {
        return switch (name) {
            case "transfer" -> new Transfers();
            case "order" -> new Orders();
            default ->
                throw new IllegalArgumentException("there is no example '" + name + "', only transfer and order");
        };
    }
}
