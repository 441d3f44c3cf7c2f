package io.althing.compatibility.seata;

import java.util.List;

/// Commits and rolls back while the leader has no connection to this application. The event
/// comes while a rollback fails, because its row was changed outside of the transaction.
public final class FollowerProgram extends ClientProgram {
    @Override
    void run(List<String> urls, Runnable event) throws Exception {
        var bank = Bank.at(urls.getFirst(), 100);

        var committed = begin();
        bank.add(-30);
        committed.commit();
        await(0, bank::undoLogs);
        check(bank.balance(), 70);

        var rolledBack = begin();
        bank.add(-50);
        check(bank.balance(), 20);
        rolledBack.rollback();
        await(70, bank::balance);

        var stuck = begin();
        bank.add(-10);
        bank.execute("UPDATE account SET balance = 5");
        stuck.rollback();
        event.run();
        bank.execute("UPDATE account SET balance = 60");
        await(70, bank::balance);
    }
}
