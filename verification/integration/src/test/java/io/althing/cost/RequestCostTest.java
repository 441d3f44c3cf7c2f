package io.althing.cost;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Holds the counts of log entries and of changes of rows that `performance-features.md` states.
///
/// Each client sends one request at a time, so each revision of a feature has its own log entry. A
/// busy machine can add work to an attempt, for example by making a transaction slow. So an attempt
/// with other counts is repeated.
class RequestCostTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long DAY_MILLIS = 86_400_000;
    private static final String UNLOCK = """
            if redis.call('get', KEYS[1]) == ARGV[1] then
              redis.call('del', KEYS[1])
              redis.call('publish', KEYS[1], 'free')
            end""";

    private static TestCluster cluster;

    private record Cost(long entries, int rows) {}

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1).withProtocols("seata", "redis").startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aSeataTransactionWithTwoTccBranches() throws Exception {
        try (var seata = new SeataSession(cluster.protocolPort(0, "seata"))) {
            assertCost(new Cost(5, 10), () -> {
                long from = revision();
                String xid = commitTcc(seata);
                commitTcc(seata);
                return costUntilDeleted(from, List.of(xid), () -> {
                    seata.sendCommit(xid);
                    assertThat(seata.awaitCommit()).isEqualTo(GlobalStatus.Committed);
                    assertThat(seata.status(xid)).isEqualTo(GlobalStatus.Committed);
                    return null;
                });
            });
        }
    }

    private static String commitTcc(SeataSession seata) throws IOException {
        String xid = seata.beginWithTwoBranches(BranchType.TCC);
        seata.sendCommit(xid);
        seata.confirmNext();
        // The participants do not respond at the same moment.
        assertThat(seata.status(xid)).isEqualTo(GlobalStatus.Committing);
        seata.confirmNext();
        assertThat(seata.awaitCommit()).isEqualTo(GlobalStatus.Committed);
        return xid;
    }

    /// Each has four entries of its own, ten changes of rows, and two more for each row lock.
    @Test
    void twoSeataTransactionsWithTwoAtBranchesShareTheirLastEntry() throws Exception {
        try (var seata = new SeataSession(cluster.protocolPort(0, "seata"))) {
            assertCost(new Cost(2 * 4 + 1, 2 * 14), () -> {
                long from = revision();
                List<String> xids =
                        List.of(seata.beginWithTwoBranches(BranchType.AT), seata.beginWithTwoBranches(BranchType.AT));
                for (String xid : xids) {
                    seata.sendCommit(xid);
                    assertThat(seata.awaitCommit()).isEqualTo(GlobalStatus.Committed);
                    seata.confirmNext();
                    seata.confirmNext();
                }
                Polling.await("the second phase", () -> transactions().totals().committing() == 0);
                commitTcc(seata);
                return costUntilDeleted(
                        from, xids.stream().map(SeataSession::numberOf).toList(), () -> null);
            });
        }
    }

    @Test
    void aNativeTransactionWithTwoTccBranches() throws Exception {
        try (Althing althing = cluster.connect()) {
            Transactions transactions = althing.transactions();
            transactions.participate("order", 1, _ -> Reply.done());
            transactions.participate("stock", 1, _ -> Reply.done());
            assertCost(new Cost(5, 22), () -> {
                long from = revision();
                String id = commitTcc(transactions);
                commitTcc(transactions);
                return costUntilDeleted(from, List.of(id), () -> null);
            });
        }
    }

    private static String commitTcc(Transactions transactions) {
        try (OpenTransaction transaction = transactions.tcc()) {
            for (String name : List.of("order", "stock")) {
                var branch = Branch.of(name, Target.worker(name, "confirm")).undoneBy(Target.worker(name, "cancel"));
                transaction.attempt(branch, _ -> Reply.done());
            }
            transaction.commit();
            transactions.whenOver(transaction.id()).await();
            return transaction.id();
        }
    }

    @Test
    void aRedisLock() throws Exception {
        try (var redis = new RespClient(cluster.protocolPort(0, "redis"))) {
            String sha = redis.call("SCRIPT", "LOAD", UNLOCK).substring(1);
            assertCost(new Cost(2, 6), () -> {
                long from = revision();
                assertThat(redis.run("SET lock holder NX PX 600000")).isEqualTo("+OK");
                redis.call("EVALSHA", sha, "1", "lock", "holder");
                return costOf(changes(RedisModule.NUMBER, from));
            });
        }
    }

    /// The message is published, taken and acknowledged. Its later deletion is not counted.
    @Test
    void aMessage() throws Exception {
        try (Althing althing = cluster.connect()) {
            althing.messagingAdmin().create(TopicSettings.of("orders")).await();
            Topic topic = althing.topic("orders");
            topic.take("shipping", 1, Duration.ZERO).await();
            assertCost(new Cost(3, 8), () -> {
                long from = revision();
                topic.publish(NewMessage.of(new byte[1_024])).await();
                var taken = topic.take("shipping", 1, Duration.ofSeconds(5)).await();
                topic.acknowledge("shipping", taken).await();
                return costOf(changes(MessagingModule.NUMBER, from));
            });
        }
    }

    private static void assertCost(Cost expected, Callable<Cost> attempt) throws Exception {
        long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
        Cost cost = attempt.call();
        while (!cost.equals(expected) && System.nanoTime() - deadlineNanos < 0) {
            cost = attempt.call();
        }
        assertThat(cost).isEqualTo(expected);
    }

    /// Reduces finished transactions to their outcomes, deletes them, and returns their whole cost.
    /// The entries of these two steps are not counted, because many transactions share each of them.
    ///
    /// @param ids selects the rows whose keys contain one of these texts
    /// @param whileReduced runs when only the outcomes are left
    private static Cost costUntilDeleted(long from, List<String> ids, Callable<?> whileReduced) throws Exception {
        long entries = costOf(changesOf(ids, from)).entries();
        runDue(DAY_MILLIS);
        whileReduced.call();
        Polling.await("the deletion", () -> {
            runDue(0);
            return transactions().totals().over() == 0;
        });
        return new Cost(entries, changesOf(ids, from).size());
    }

    /// Runs the clean-up so that only one transaction keeps its details.
    private static void runDue(long keepMillis) {
        var request = TransactionRequest.of(List.of(new TransactionOperation.RunDue(keepMillis, 1)));
        ModuleRequests.send(cluster.member(0), TransactionsModule.MACHINE.command(request))
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static TransactionReader transactions() {
        return new TransactionReader(cluster.member(0).store().keys(TransactionsModule.NUMBER));
    }

    private static long revision() {
        return cluster.member(0).store().revision();
    }

    private static Cost costOf(List<KeyValue> changes) {
        return new Cost(changes.stream().map(KeyValue::modRevision).distinct().count(), changes.size());
    }

    private static List<KeyValue> changesOf(List<String> ids, long from) {
        return changes(TransactionsModule.NUMBER, from).stream()
                .filter(change -> ids.stream().anyMatch(new String(change.key().array(), ISO_8859_1)::contains))
                .toList();
    }

    /// Returns the puts and deletions of a feature's rows after a revision.
    private static List<KeyValue> changes(int feature, long from) {
        var changes = new ArrayList<KeyValue>();
        var hub = cluster.member(0).store().watches(feature);
        try (StoreWatcher watcher = hub.open(new KeyRange(Bytes.EMPTY, null), from + 1, true, true, false, () -> {})) {
            while (watcher.poll(Integer.MAX_VALUE) instanceof PollResult.Events events) {
                events.keyEvents().forEach(event -> changes.add(event.pair()));
            }
        }
        return changes;
    }
}
