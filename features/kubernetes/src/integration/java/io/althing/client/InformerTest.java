package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.error.ClientClosedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;
import io.althing.client.reconcile.Informer;
import io.althing.client.reconcile.ReconcileLoop;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@AlthingTest(members = 3)
@Timeout(120)
class InformerTest {
    private static Informer<String> texts(Althing althing, String prefix) {
        return althing.informer(Keys.prefix(prefix), entry -> entry.value().utf8());
    }

    private static long put(Althing althing, String key, String value) {
        return althing.kv().put(key, value).await().revision();
    }

    @Test
    void theCopyAndItsIndexHaveOwnWritesAfterTheirRevision(Althing althing) {
        put(althing, "a/1", "red");
        try (Informer<String> colours = texts(althing, "a/")) {
            Informer.Index<String> byColour = colours.index(List::of);
            put(althing, "a/2", "red");
            colours.awaitRevision(put(althing, "a/1", "blue"));
            assertThat(byColour.get("red")).containsOnlyKeys(Bytes.of("a/2"));
            althing.kv().delete("a/2").await();
            colours.awaitRevision(put(althing, "outside", ""));
            assertThat(byColour.get("red")).isEmpty();
            assertThat(colours.all().values()).containsExactly("blue");
        }
    }

    @Test
    void aValueThatCannotBeDecodedIsNotTakenForDeleted(Althing althing) {
        try (Informer<Integer> numbers = althing.informer(
                Keys.prefix("n/"), entry -> Integer.valueOf(entry.value().utf8()))) {
            put(althing, "n/1", "one");
            numbers.awaitRevision(put(althing, "n/2", "2"));
            assertThatThrownBy(() -> numbers.get("n/1"))
                    .hasMessageContaining("n/1")
                    .hasCauseInstanceOf(NumberFormatException.class);
            assertThat(numbers.get("n/2")).contains(2);
        }
    }

    @Test
    void changesThatWereCompactedMeanwhileAreFound(TestCluster cluster) throws InterruptedException {
        int away = (cluster.leader() + 1) % 3;
        try (Althing writer = Althing.connect(cluster.endpoint(cluster.leader()).toString());
                Althing reader = Althing.connect(cluster.endpoint(away).toString())) {
            List.of("c/kept", "c/changed", "c/deleted").forEach(key -> put(writer, key, "old"));
            Informer<String> copy = texts(reader, "c/");
            BlockingQueue<String> heard = new LinkedBlockingQueue<>();
            copy.listen((key, previous, current) -> heard.add(previous.orElse("-") + " " + current.orElse("-")));
            heard.clear();
            cluster.stop(away);
            writer.kv().delete("c/deleted").await();
            put(writer, "c/changed", "unseen");
            put(writer, "c/changed", "new");
            writer.kv().compact(put(writer, "outside", "")).await();
            cluster.restart(away);
            assertThat(List.of(heard.take(), heard.take())).containsExactly("old new", "old -");
            copy.awaitRevision(put(writer, "c/later", "x"));
            assertThat(heard).containsExactly("- x");
        }
    }

    @Test
    void aPassSeesWhatEarlierPassesWroteEvenIfTheyFailed(Althing althing) throws InterruptedException {
        var created = new ConcurrentHashMap<Bytes, Integer>();
        var finished = new LinkedBlockingQueue<Bytes>();
        try (Informer<String> orders = texts(althing, "order/");
                Informer<String> invoices = texts(althing, "invoice/");
                ReconcileLoop loop = ReconcileLoop.of(orders)
                        .alsoFor(invoices, order -> List.of(Bytes.of(order)))
                        .start(4, (key, pass) -> {
                            Bytes invoice = Bytes.of("invoice/").plus(key);
                            if (invoices.get(invoice).isPresent()) {
                                finished.add(key);
                                return;
                            }
                            created.merge(key, 1, Integer::sum);
                            Result.Written written =
                                    althing.kv().put(invoice, key).await();
                            pass.repeatAfter(Duration.ZERO);
                            if (orders.get(key).orElseThrow().equals("fails")) {
                                throw new IllegalStateException("after the write");
                            }
                            pass.wrote(written);
                        })) {
            // Holds the informer of the invoices back after each of its events.
            invoices.listen((_, _, _) -> althing.kv().put("outside", "").await());
            IntStream.range(0, 40).forEach(i -> althing.kv().put("order/" + i, i % 10 == 0 ? "fails" : ""));
            Set<Bytes> all = new HashSet<>();
            while (all.size() < 40) {
                all.add(finished.take());
            }
            assertThat(created.values()).containsOnly(1);

            althing.kv().delete("invoice/order/1").await();
            Polling.await("a second invoice", Duration.ofSeconds(60), () -> created.get(Bytes.of("order/1")) == 2);
            assertThat(loop.ended()).isNotDone();
        }
    }

    @Test
    void aLoopEndsWithItsInformer(Althing althing) {
        Informer<String> informer = texts(althing, "e/");
        try (ReconcileLoop loop = ReconcileLoop.of(informer).start(1, (_, _) -> {})) {
            informer.close();
            assertThat(loop.ended()).isCompletedExceptionally();
            assertThatThrownBy(informer::all).isInstanceOf(ClientClosedException.class);
        }
    }
}
