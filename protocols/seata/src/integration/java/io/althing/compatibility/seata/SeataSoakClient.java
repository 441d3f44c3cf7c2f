package io.althing.compatibility.seata;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.List;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.integration.tx.api.util.ProxyUtil;

/// Commits and rolls back transactions with one TCC branch, with Seata's client.
public final class SeataSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        SeataClient.run(Program.class, session.addresses("seata-listen-urls"), List.of(), () -> {});
    }

    /// Runs in the class loader of the client.
    public static final class Program extends ClientProgram {
        private static RestartProgram.Action action;

        @Override
        void run(List<String> arguments, Runnable event) {
            // The client rejects a second action with the same name, so all sessions share one.
            if (action == null) {
                action = ProxyUtil.createProxy(new RestartProgram.RecordingAction());
            }
            new SoakSession("seata").rounds(name -> {
                try {
                    var transaction = begin();
                    action.prepare(null);
                    if (name.endsWith("0")) {
                        transaction.rollback();
                    } else {
                        transaction.commit();
                    }
                } finally {
                    RootContext.unbind();
                }
            });
        }
    }
}
