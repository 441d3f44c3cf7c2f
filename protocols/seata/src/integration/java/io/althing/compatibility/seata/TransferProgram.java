package io.althing.compatibility.seata;

import java.util.List;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.rm.datasource.exec.LockWaitTimeoutException;

/// Transfers money between two databases in AT mode.
public final class TransferProgram extends ClientProgram {
    @Override
    void run(List<String> urls, Runnable event) throws Exception {
        var checking = Bank.at(urls.get(0), 100);
        var savings = Bank.at(urls.get(1), 0);

        var committed = begin();
        checking.add(-30);
        savings.add(30);
        committed.commit();
        check(committed.getLocalStatus(), GlobalStatus.Committed);
        check(checking.balance() + " " + savings.balance(), "70 30");
        await(0, () -> checking.undoLogs() + savings.undoLogs());

        var rolledBack = begin();
        checking.add(-50);
        savings.add(50);
        checking.add(-10);
        check(checking.balance() + " " + savings.balance(), "10 80");
        rolledBack.rollback();
        check(rolledBack.getLocalStatus(), GlobalStatus.Rollbacked);
        check(checking.balance() + " " + savings.balance(), "70 30");

        changeLockedRow(checking);
    }

    /// A row that another transaction has changed is refused until that one is over.
    private static void changeLockedRow(Bank bank) throws Exception {
        var first = begin();
        bank.add(1);
        var suspended = first.suspend();
        var second = begin();
        try {
            bank.add(2);
            throw new AssertionError("the row is not locked");
        } catch (java.sql.SQLException e) {
            check(e.getClass(), LockWaitTimeoutException.class);
        }
        second.rollback();
        first.resume(suspended);
        first.commit();
        check(bank.balance(), 71);

        var third = begin();
        bank.add(2);
        third.commit();
        check(bank.balance(), 73);
    }
}
