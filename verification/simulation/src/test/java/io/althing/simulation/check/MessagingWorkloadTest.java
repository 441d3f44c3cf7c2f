package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.simulation.MessagingMembers;
import io.althing.feature.messaging.simulation.MessagingWorkload;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Messages on one store: many more than a simulated cluster delivers in the same time. Requests or
/// their responses are lost.
@Tag("extended")
class MessagingWorkloadTest implements MessagingMembers {
    private static final long SECOND = 1_000_000_000L;
    private static final int PRODUCERS = 4;
    private static final int REQUESTS_PER_CHECK = 32;

    private final MessagingModule module = MessagingModule.MACHINE;
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private SimScheduler scheduler = new SimScheduler(new Randomness(0), TraceListener.NONE);
    private RandomGenerator random = scheduler.randomness().of("requests", 0);
    private double lostShare = 0.02;
    private long index;

    MessagingWorkloadTest() {
        store.apply(1, ++index, List.of(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST)));
        store.publish();
    }

    /// Sends what controllers would: there is no member here that could run them.
    private void runDue(MessagingWorkload workload) {
        if (reader().nextDueMillis() <= nowMillis()) {
            write(0, new MessagingOperation.RunDue(), _ -> {});
        }
        for (PreparedMessage each :
                reader().dueChecks(nowMillis(), _ -> true, "", 5).messages()) {
            write(0, new MessagingOperation.TakeCheck(each.id(), each.checks()), response -> {
                if (response instanceof MessagingResponse) {
                    workload.producerAt(1).ask(each);
                }
            });
        }
        scheduler.after(SECOND / 20, () -> runDue(workload));
    }

    @Override
    public StoreView state() {
        return store;
    }

    @Override
    public long nowMillis() {
        return scheduler.nowMillis();
    }

    @Override
    public void write(int client, MessagingOperation operation, Consumer<@Nullable ModuleResponse> then) {
        double fault = random.nextDouble() / lostShare;
        long delayNanos = random.nextLong(random.nextInt(50) == 0 ? 3 * SECOND : SECOND / 50);
        var command = module.command(MessagingRequest.of(operation));
        scheduler.after(delayNanos, () -> {
            var response = fault < 1 ? null : apply(command);
            // A consumer waits for a rejected message only for a moment, which the regular checks can miss.
            if (operation instanceof MessagingOperation.Reject
                    || operation instanceof MessagingOperation.Take take && take.isWaiting()) {
                module.checkInvariants(store.keys(MessagingModule.NUMBER));
            }
            scheduler.after(SECOND / 100, () -> then.accept(fault < 2 ? null : response));
        });
    }

    @Override
    public void grantLease(int client, long id, int seconds, Consumer<Boolean> then) {
        apply(Command.GrantLease.ofSeconds(id, seconds));
        scheduler.after(seconds * SECOND, () -> apply(new Command.RevokeLease(id)));
        scheduler.after(SECOND / 100, () -> then.accept(true));
    }

    private @Nullable ModuleResponse apply(Command command) {
        var result =
                store.apply(1, ++index, scheduler.nowMillis(), List.of(command)).getFirst();
        store.publish();
        if (index % REQUESTS_PER_CHECK == 0) {
            module.checkInvariants(store.keys(MessagingModule.NUMBER));
        }
        return result instanceof CommandResult.ModuleResult ofModule ? ofModule.response() : null;
    }

    private MessagingReader reader() {
        return new MessagingReader(store.keys(MessagingModule.NUMBER));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachMessageIsConsumedAsItWasSent(long seed) {
        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        random = scheduler.randomness().of("requests", 0);
        var workload = new MessagingWorkload(scheduler, this, SECOND / 3);
        workload.start(PRODUCERS);
        runDue(workload);
        scheduler.run(15 * SECOND, () -> {}, () -> false);
        workload.calm();
        lostShare = 1e-9;
        assertThat(scheduler.run(90 * SECOND, () -> {}, () -> workload.isOver(reader())))
                .as("all messages are consumed: %s", reader().state("orders", "stock"))
                .isTrue();
        // Responses that are under way still arrive.
        scheduler.run(5 * SECOND, () -> {}, () -> false);
        workload.check(reader());
        assertThat(workload.sent()).isGreaterThan(100);
        assertThat(workload.received()).isGreaterThan(200);
        assertThat(workload.receivedAtLast()).isPositive();
    }
}
