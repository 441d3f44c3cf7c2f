package io.althing.acceptance.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// After five million finished transactions on a heap of 512 MiB, the first id is still known.
/// `-Dalthing.transactions=N` sets another number.
///
/// `-Dalthing.transactions.rate=true` adds a benchmark, which needs an idle machine: sagas must run
/// at nine tenths or more of their rate in a new store.
@Tag("thorough")
class MillionsOfTransactionsTest {
    private static final int MEASURED = 100_000;
    private static final int TURNS = 3;
    private static final int PROGRESS_EVERY = 200_000;

    @Test
    @Timeout(3_600)
    void theFirstIdIsStillKnown(@TempDir Path folder) throws IOException {
        String count = System.getProperty("althing.transactions", "5000000");
        String measuresRate = System.getProperty("althing.transactions.rate", "false");
        System.out.println(ChildProgram.java(MillionsOfTransactionsTest.class, folder.toString(), count, measuresRate)
                .jvmOptions("-Xmx512m")
                .limit(Duration.ofHours(1))
                .run()
                .orThrow());
    }

    private static long processorMicros() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1_000;
    }

    /// Runs sagas, and returns the microseconds of processor time for each. That time includes
    /// RocksDB's threads, and depends on the load of the machine much less than the rate does.
    private static double transfer(String phase, FinishedTransactions store, int count) {
        long startMicros = processorMicros();
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i += FinishedTransactions.GROUP) {
            store.transfer();
        }
        double micros = (double) (processorMicros() - startMicros) / count;
        double rate = count * 1e9 / (System.nanoTime() - startNanos);
        System.out.printf(Locale.ROOT, "%s: %.1f microseconds for each saga, %.0f a second%n", phase, micros, rate);
        return micros;
    }

    /// Measures after a warm-up, from which on each saga makes an older one lose its details, as in
    /// any busy cluster.
    private static double measure(String name, FinishedTransactions store) {
        transfer(name + ", warm-up", store, TransactionsModule.OVER_MAX);
        return transfer(name, store, MEASURED);
    }

    /// Returns the rate of the full store as a share of the rate of new stores. They take turns,
    /// because the speed of a machine varies. The background work of one store ends during the
    /// warm-up of the next.
    private static double compareWithNewStores(FinishedTransactions full, Path folder) {
        double fullMicros = 0;
        double newMicros = 0;
        for (int turn = 0; turn < TURNS; turn++) {
            fullMicros += measure("full store", full);
            try (var fresh = new FinishedTransactions(folder.resolve("new-" + turn))) {
                newMicros += measure("new store", fresh);
            }
        }
        return newMicros / fullMicros;
    }

    public static void main(String[] arguments) {
        try (var full = new FinishedTransactions(Path.of(arguments[0], "full"))) {
            var firstResponse = full.beginFirst();
            full.transfer();
            while (full.count < Long.parseLong(arguments[1])) {
                full.fill();
                if (full.count % PROGRESS_EVERY == 0) {
                    System.out.println(full.count + " transactions of " + full.liveBytes() / full.count
                            + " bytes each, after " + processorMicros() / 1_000_000 + " s of processor time");
                }
            }
            transfer("compiling", full, MEASURED);

            assertThat(full.beginFirst()).isEqualTo(firstResponse);
            assertThat(full.reader().find(FinishedTransactions.id(0)))
                    .extracting(Transaction::state)
                    .isEqualTo(TransactionState.COMMITTED);
            assertThat((long) full.reader().totals().over()).isEqualTo(full.count);
            if (Boolean.parseBoolean(arguments[2])) {
                assertThat(compareWithNewStores(full, Path.of(arguments[0]))).isGreaterThanOrEqualTo(0.9);
            }
        }
    }
}
