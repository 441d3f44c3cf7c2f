package io.althing.compatibility.seata;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.rpc.netty.RmNettyRemotingClient;
import org.apache.seata.core.rpc.netty.TmNettyRemotingClient;
import org.apache.seata.discovery.registry.RegistryFactory;
import org.apache.seata.integration.tx.api.util.ProxyUtil;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/// Commits transactions with one TCC branch while all members restart.
public final class RestartProgram extends ClientProgram {
    private static final Set<String> CONFIRMED = ConcurrentHashMap.newKeySet();

    @LocalTCC
    public interface Action {
        @TwoPhaseBusinessAction(name = "restart")
        boolean prepare(BusinessActionContext context);

        boolean commit(BusinessActionContext context);

        boolean rollback(BusinessActionContext context);
    }

    /// Seata makes a subclass of it.
    public static class RecordingAction implements Action {
        @Override
        public boolean prepare(BusinessActionContext context) {
            return true;
        }

        @Override
        public boolean commit(BusinessActionContext context) {
            CONFIRMED.add(context.getXid());
            return true;
        }

        @Override
        public boolean rollback(BusinessActionContext context) {
            return true;
        }
    }

    @Override
    void run(List<String> arguments, Runnable step) throws Exception {
        Action action = ProxyUtil.createProxy(new RecordingAction());
        var steps = new AtomicInteger();
        Set<String> committed = ConcurrentHashMap.newKeySet();
        new RestartLoad("seata-all", _ -> {
                    try {
                        var transaction = begin();
                        action.prepare(null);
                        transaction.commit();
                        committed.add(transaction.getXid());
                    } finally {
                        RootContext.unbind();
                    }
                })
                .during(() -> {
                    step.run();
                    if (steps.incrementAndGet() % 2 == 0) {
                        await(RestartingCluster.MEMBERS, RestartProgram::reconnect);
                    }
                })
                .requireNoFailure();
        await(true, () -> CONFIRMED.containsAll(committed));
    }

    /// Does now what a timer of the client does every 10 s, and returns how many members the client uses
    /// then. An operator waits for that timer instead.
    private static int reconnect() throws Exception {
        for (var client : List.of(TmNettyRemotingClient.getInstance(), RmNettyRemotingClient.getInstance())) {
            Object channels = client.getClientChannelManager();
            var reconnect = channels.getClass().getDeclaredMethod("reconnect", String.class);
            reconnect.setAccessible(true);
            reconnect.invoke(channels, "bank");
        }
        return RegistryFactory.getInstance().aliveLookup("bank").size();
    }
}
