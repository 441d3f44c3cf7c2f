package io.althing.example.transfer.business;

import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Transfers money between accounts of three banks. Each transfer is a saga: if the receiver's
/// account is closed, the cluster undoes the withdrawal.
final class Transfers implements Scenario {
    private static final List<String> BANKS = List.of("north", "south", "west");
    private static final long CENTS_MAX = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public String noun() {
        return "transfers";
    }

    @Override
    public List<Service> services() {
        return BANKS.stream().<Service>map(Bank::new).toList();
    }

    @Override
    public String id(int number) {
        return "transfer-" + number;
    }

    @Override
    public void execute(Transactions transactions, List<URI> urls, int number) {
        SplittableRandom random = new SplittableRandom(number);
        int from = random.nextInt(BANKS.size());
        int to = (from + 1 + random.nextInt(BANKS.size() - 1)) % BANKS.size();
        long cents = random.nextLong(1, CENTS_MAX);
        Saga transfer = Saga.of(id(number))
                .step(step(Bank.WITHDRAW, urls.get(from), account(random), cents))
                .step(step(Bank.DEPOSIT, urls.get(to), account(random), cents));
        transactions.run(transfer).await();
    }

    private static int account(SplittableRandom random) {
        return random.nextInt(1, Bank.ACCOUNTS + 1);
    }

    private static Branch step(String name, URI bank, int account, long cents) {
        Target target = Target.url(bank.toString()).timeout(TIMEOUT);
        return Branch.of(name, target).undoneBy(target).input(new Amount(account, cents).text());
    }

    @Override
    public List<Balance> balances(List<Connection> databases) throws SQLException {
        long cents = 0;
        for (Connection bank : databases) {
            cents += Sql.number(bank, "SELECT SUM(cents) FROM account");
        }
        return List.of(new Balance("cents in all banks", (long) BANKS.size() * Bank.ACCOUNTS * Bank.CENTS, cents));
    }
}
