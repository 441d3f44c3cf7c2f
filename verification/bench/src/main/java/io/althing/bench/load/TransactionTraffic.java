package io.althing.bench.load;

import io.althing.bench.client.BlockingClients;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.client.TccConnection;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Traffic;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Transactions whose participants do nothing, so that only the coordination is measured.
final class TransactionTraffic {
    private static final List<String> PARTICIPANTS = List.of("order", "account", "stock");

    /// The most concurrent calls that the leader makes to one participant.
    private static final int CALLS_MAX = 64;

    private TransactionTraffic() {}

    /// The clients connect to the leader, because the leader calls the branches.
    static Request seata(Turn turn) throws IOException {
        BenchCluster cluster = turn.cluster();
        var resources = new AtomicInteger();
        int server = cluster.processes().size() == 1 ? 0 : cluster.leader();
        var clients = new BlockingClients<>(
                turn, _ -> new TccConnection(cluster.port("seata", server), "action-" + resources.incrementAndGet()));
        clients.awaitServed(TccConnection::transact);
        return client -> clients.send(client, TccConnection::transact);
    }

    static Request tcc(Turn turn) {
        Transactions transactions = GrpcClients.sdk(turn).transactions();
        PARTICIPANTS.forEach(name -> transactions.participate(name, CALLS_MAX, _ -> Reply.done()));
        return onVirtualThreads(() -> {
            try (OpenTransaction transaction = transactions.tcc()) {
                for (String name : PARTICIPANTS) {
                    Branch branch =
                            Branch.of(name, Target.worker(name, "confirm")).undoneBy(Target.worker(name, "cancel"));
                    transaction.attempt(branch, _ -> Reply.done());
                }
                transaction.commit();
                transactions.whenOver(transaction.id()).await();
            }
        });
    }

    /// Moves one unit between two accounts. They are locked in order, to avoid deadlocks.
    static Traffic transfers(UnaryOperator<TransactOptions> mode) {
        return turn -> {
            Althing althing = GrpcClients.sdk(turn);
            TransactOptions options = mode.apply(TransactOptions.defaults()
                    .withTimeout(Duration.ofMinutes(1))
                    .withAttemptsMax(Integer.MAX_VALUE));
            return onVirtualThreads(() -> {
                int one = turn.randomKey();
                int other = turn.randomKey();
                althing.transact(options, tx -> add(tx, Math.min(one, other), -1) + add(tx, Math.max(one, other), 1));
            });
        };
    }

    private static long add(KeyTransaction tx, int account, long amount) {
        Bytes key = Bytes.of("account/" + account);
        long balance = tx.getForUpdate(key).map(found -> found.value().asLong()).orElse(0L) + amount;
        tx.put(key, Bytes.of(balance));
        return balance;
    }

    private static Request onVirtualThreads(Runnable request) {
        return _ -> CompletableFuture.runAsync(request, Thread::startVirtualThread);
    }
}
