package io.althing.compatibility.seata;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.apache.seata.config.ConfigurationCache;
import org.apache.seata.core.rpc.netty.RmNettyRemotingClient;
import org.apache.seata.core.rpc.netty.TmNettyRemotingClient;
import org.apache.seata.rm.RMClient;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;

/// A program that uses Seata's client. It runs with classes of its own, so it shares only those of
/// the JDK with the test.
abstract class ClientProgram implements BiConsumer<List<String>, Runnable> {
    private static final int TIMEOUT_MILLIS = 60_000;

    @Override
    public final void accept(List<String> arguments, Runnable event) {
        try {
            // It has the addresses of the program before.
            ConfigurationCache.clear();
            TMClient.init("shop", "bank");
            RMClient.init("shop", "bank");
            run(arguments, event);
        } catch (Exception e) {
            throw new AssertionError(e);
        } finally {
            TmNettyRemotingClient.getInstance().destroy();
            RmNettyRemotingClient.getInstance().destroy();
        }
    }

    /// @param event what the program may make happen to the cluster
    abstract void run(List<String> arguments, Runnable event) throws Exception;

    static GlobalTransaction begin() throws Exception {
        return begin(TIMEOUT_MILLIS);
    }

    static GlobalTransaction begin(int timeoutMillis) throws Exception {
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin(timeoutMillis, "transfer");
        return transaction;
    }

    static void check(Object found, Object expected) {
        if (!Objects.equals(found, expected)) {
            throw new AssertionError("found " + found + " instead of " + expected);
        }
    }

    /// Waits until a value is there.
    static void await(Object expected, Callable<?> value) {
        Polling.await("the value is " + expected, Duration.ofSeconds(60), () -> {
            try {
                return expected.equals(value.call());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
