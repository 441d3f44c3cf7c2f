package io.althing.compatibility.seata;

import java.util.List;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.tm.api.GlobalTransaction;

/// Goes on while the leader stops in the middle of transactions.
public final class FailoverProgram extends ClientProgram {
    private static final int SHORT_MILLIS = 8_000;

    /// @param arguments the address of the leader, and two databases
    @Override
    void run(List<String> arguments, Runnable stopLeader) throws Exception {
        String leader = arguments.get(0) + ":";
        var checking = Bank.at(arguments.get(1), 100);
        var savings = Bank.at(arguments.get(2), 0);

        // Loads what the first transaction of a client needs.
        GlobalTransaction first = begin();
        checking.add(0);
        savings.add(0);
        first.commit();

        // Nothing is heard of it any more, as if its application had failed, too.
        GlobalTransaction lost = beginAt(leader, true);
        savings.add(7);
        var suspended = lost.suspend();
        GlobalTransaction open = beginAt(leader, false);
        checking.add(-30);

        stopLeader.run();

        open.commit();
        check(open.getLocalStatus(), GlobalStatus.Committed);
        check(checking.balance(), 70);
        await(0, savings::balance);
        check(suspended.getXid(), lost.getXid());

        GlobalTransaction next = beginAt(leader, false);
        checking.add(-70);
        savings.add(70);
        next.rollback();
        check(next.getLocalStatus(), GlobalStatus.Rollbacked);
        check(checking.balance() + " " + savings.balance(), "70 0");
        await(0, checking::undoLogs);
    }

    /// Clients send the requests of a transaction to the member where it began.
    private static GlobalTransaction beginAt(String leader, boolean isAtLeader) throws Exception {
        while (true) {
            GlobalTransaction transaction;
            try {
                transaction = begin(isAtLeader ? SHORT_MILLIS : 60_000);
            } catch (org.apache.seata.common.exception.FrameworkException _) {
                // The client still tries the member that has stopped.
                continue;
            }
            if (transaction.getXid().startsWith(leader) == isAtLeader) {
                return transaction;
            }
            transaction.rollback();
        }
    }
}
