package io.althing.compatibility.seata;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.time.Duration;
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
        @Override
        void run(List<String> arguments, Runnable event) {
            RestartProgram.Action action = ProxyUtil.createProxy(new RestartProgram.RecordingAction());
            // One session lasts the whole run, because the client cannot restart within a JVM: if the destroyed client
            // was reconnecting, it empties the static list of live servers, and the new one fails for a minute.
            new SoakSession("seata").rounds(Integer.MAX_VALUE, Duration.ofSeconds(2), name -> {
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
