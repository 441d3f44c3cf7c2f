package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Reply;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Competing consumers, each a process, handle orders in atomic steps. In each round, one consumer is
/// killed, one is paused until others have done its work, connections break during commits, and the
/// leader is killed.
@Tag("thorough")
class StepChaosTest {
    private static final int ROUNDS = Integer.getInteger("steps.rounds", 3);
    private static final int ORDERS_OF_ROUND = 40;
    private static final int WORKERS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final List<RunningProgram> workers = new ArrayList<>();
    private final Set<String> shipped = ConcurrentHashMap.newKeySet();

    @Test
    void eachOrderHasExactlyOneEffectOfEachKind(@TempDir Path folder) throws IOException {
        try (TestCluster cluster = TestCluster.ofProcesses(folder, 3).startAll();
                Althing althing = cluster.connect(AlthingOptions.defaults().timeout(LIMIT))) {
            for (String topic : List.of("orders", "invoices")) {
                althing.messagingAdmin().create(TopicSettings.of(topic)).await();
            }
            althing.messagingAdmin()
                    .create(GroupSettings.of(StepWorker.GROUP)
                            .maxAttempts(1_000)
                            .delays(Duration.ofMillis(10), Duration.ofMillis(100)))
                    .await();
            althing.transactions().participate("warehouse", call -> {
                shipped.add(call.transaction());
                return Reply.done();
            });
            for (int round = 0; round < ROUNDS; round++) {
                while (running().count() < WORKERS) {
                    workers.add(ChildProgram.java(StepWorker.class, folder.toString())
                            .arguments(cluster.urls())
                            .shortLived()
                            .start());
                }
                runRound(cluster, althing, round * ORDERS_OF_ROUND);
            }
            check(althing);
            assertThat(folder.toFile().list((_, name) -> name.matches("(kill|pause)-.*")))
                    .hasSize(2 * ROUNDS);
        } finally {
            workers.forEach(RunningProgram::close);
        }
    }

    private Stream<RunningProgram> running() {
        return workers.stream().filter(each -> each.process().isAlive());
    }

    private void runRound(TestCluster cluster, Althing althing, int before) throws IOException {
        for (int i = 1; i <= ORDERS_OF_ROUND; i++) {
            String fault = i == 10 ? "kill" : i == 25 ? "pause" : i % 4 == 0 ? "cut" : "";
            althing.topic("orders")
                    .publish(NewMessage.of(Integer.toString(before + i)).tag(fault))
                    .await();
        }
        Polling.await("the work has begun", LIMIT, () -> invoices(althing).size() > before + 5);
        int leader = cluster.leader();
        cluster.kill(leader);
        cluster.restart(leader);
        Polling.await(
                "all orders have an invoice", LIMIT, () -> invoices(althing).size() >= before + ORDERS_OF_ROUND);
        long failures = failures();
        for (RunningProgram worker : running().toList()) {
            ChildProgram.signal(worker.process().pid(), "CONT");
        }
        Polling.await("the paused consumer has tried to commit", LIMIT, () -> failures() > failures);
        cluster.awaitServing(leader);
    }

    /// Counts the attempts of the orders with a pause that have failed, in the logs of all consumers.
    private long failures() {
        return workers.stream()
                .flatMap(each -> each.output().lines())
                .filter(line -> line.contains(" failed at attempt "))
                .filter(line ->
                        Integer.parseInt(line.replaceAll(".* orders/0/(\\d+) .*", "$1")) % ORDERS_OF_ROUND == 24)
                .count();
    }

    private static List<String> invoices(Althing althing) {
        var all = new ArrayList<String>();
        for (int before = -1; all.size() > before; ) {
            before = all.size();
            althing.topic("invoices")
                    .fetch(0, before, 1_000, 0, Duration.ZERO)
                    .await()
                    .forEach(each -> all.add(each.text()));
        }
        return all;
    }

    private void check(Althing althing) {
        List<Integer> orders =
                IntStream.rangeClosed(1, ROUNDS * ORDERS_OF_ROUND).boxed().toList();
        List<String> invoices = invoices(althing);
        assertThat(invoices)
                .map(each -> Integer.valueOf(each.replaceAll("-.*", "")))
                .containsExactlyInAnyOrderElementsOf(orders);
        invoices.forEach(
                saga -> assertThat(althing.transactions().whenOver(saga).await().isCommitted())
                        .isTrue());
        assertThat(shipped).containsExactlyInAnyOrderElementsOf(invoices);
        var expected = new TreeMap<String, Long>();
        for (int order : orders) {
            expected.merge("bank/" + order % StepWorker.ACCOUNTS, (long) -order, Long::sum);
            expected.merge("bank/" + (order + 1) % StepWorker.ACCOUNTS, (long) order, Long::sum);
            expected.put("processed/" + order, 1L);
        }
        Map<String, Long> keys = althing.transact(tx -> tx.scan(Keys.prefix("")).stream()
                .collect(Collectors.toMap(
                        each -> each.key().utf8(),
                        each -> Long.valueOf(each.value().utf8()))));
        assertThat(keys).isEqualTo(expected);
    }
}
