package io.althing.compatibility.seata;

import java.util.List;
import org.apache.seata.core.model.GlobalStatus;

/// Transfers money between two databases in XA mode.
public final class XaProgram extends ClientProgram {
    private static final String PREPARED = "SELECT COUNT(*) FROM pg_prepared_xacts";

    @Override
    void run(List<String> urls, Runnable event) throws Exception {
        var checking = Bank.xa(urls.get(0), 100);
        var savings = Bank.xa(urls.get(1), 0);

        var committed = begin();
        checking.add(-30);
        savings.add(30);
        check(checking.balance() + " " + savings.balance(), "100 0");
        committed.commit();
        check(committed.getLocalStatus(), GlobalStatus.Committed);
        check(checking.balance() + " " + savings.balance(), "70 30");

        var rolledBack = begin();
        checking.add(-50);
        savings.add(50);
        rolledBack.rollback();
        check(rolledBack.getLocalStatus(), GlobalStatus.Rollbacked);
        check(checking.balance() + " " + savings.balance(), "70 30");
        check(checking.number(PREPARED), 0);
    }
}
