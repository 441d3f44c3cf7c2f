package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.simulation.TransactionMembers;
import io.althing.feature.transactions.simulation.TransactionWorkload;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionResponse;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.command.CommandResult;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions on one store: many more than a simulated cluster executes in the same time. For some
/// time there are two leaders, and requests or their responses are lost.
class TransactionWorkloadTest implements TransactionMembers {
    private static final long SECOND = 1_000_000_000L;
    private static final int CLIENTS = 8;
    private static final int REQUESTS_PER_CHECK = 32;

    private final TransactionsModule module = new TransactionsModule();
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private SimScheduler scheduler = new SimScheduler(new Randomness(0), TraceListener.NONE);
    private RandomGenerator random = scheduler.randomness().of("requests", 0);
    private double lostShare = 0.03;
    private long index;

    @Override
    public SortedMap<Long, StoreView> leaders() {
        var leaders = new TreeMap<Long, StoreView>();
        long second = scheduler.nowNanos() / SECOND;
        leaders.put(second / 7, store);
        if (second % 7 == 0) {
            leaders.put(second / 7 - 1, store);
        }
        return leaders;
    }

    @Override
    public long nowMillis(long member) {
        return scheduler.nowMillis();
    }

    @Override
    public void write(int client, List<TransactionOperation> operations, Consumer<@Nullable TransactionResponse> then) {
        double fault = random.nextDouble() / lostShare;
        long delayNanos = random.nextLong(random.nextInt(20) == 0 ? 3 * SECOND : SECOND / 50);
        scheduler.after(delayNanos, () -> {
            var response = fault < 1 ? null : apply(operations);
            scheduler.after(SECOND / 100, () -> then.accept(fault < 2 ? null : response));
        });
    }

    private TransactionResponse apply(List<TransactionOperation> operations) {
        // The clock of the member that sends it is wrong.
        var command = new TransactionRequest("", random.nextLong(2 * scheduler.nowMillis()), operations).command();
        var result =
                store.apply(1, ++index, scheduler.nowMillis(), List.of(command)).getFirst();
        store.publish();
        if (index % REQUESTS_PER_CHECK == 0) {
            module.checkInvariants(store.keys(TransactionsModule.NUMBER));
        }
        return (TransactionResponse) ((CommandResult.ModuleResult) result).response();
    }

    private TransactionReader reader() {
        return new TransactionReader(store.keys(TransactionsModule.NUMBER));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void allTransactionsEndAsTheyWereDecided(long seed) {
        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        random = scheduler.randomness().of("requests", 0);
        var workload = new TransactionWorkload(scheduler, this, SECOND / 5);
        workload.start(CLIENTS);
        scheduler.run(40 * SECOND, () -> {}, () -> false);
        workload.calm();
        lostShare = 1e-9;
        assertThat(scheduler.run(60 * SECOND, () -> {}, () -> workload.isOver(reader())))
                .as("all transactions end: %s", reader().totals())
                .isTrue();
        // Calls that are under way still arrive.
        scheduler.run(10 * SECOND, () -> {}, () -> false);
        workload.check(reader());
        assertThat(reader().totals().over()).isGreaterThan(100);
        assertThat(workload.checked()).isGreaterThan(500);
    }
}
