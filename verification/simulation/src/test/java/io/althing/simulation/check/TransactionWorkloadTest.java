package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.TransactionsFeature;
import io.althing.feature.transactions.service.CoordinatorSettings;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.simulation.RepeatedSagas;
import io.althing.feature.transactions.simulation.TransactionMembers;
import io.althing.feature.transactions.simulation.TransactionWorkload;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.node.ClockStatus;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.controller.ControllerEnvironment;
import io.althing.platform.controller.ControllerGroup;
import io.althing.raft.RaftRole;
import io.althing.simulation.cluster.SimProcess;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions on one store: many more than a simulated cluster executes in the same time. For
/// some time there are two leaders, and requests or their responses are lost.
class TransactionWorkloadTest implements TransactionMembers, SimProcess.ExitHandler {
    private static final long SECOND = 1_000_000_000L;
    private static final int CLIENTS = 8;
    private static final int REQUESTS_PER_CHECK = 32;

    private final TransactionsModule module = TransactionsModule.MACHINE;
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private SimScheduler scheduler = new SimScheduler(new Randomness(0), TraceListener.NONE);
    private RandomGenerator random = scheduler.randomness().of("requests", 0);
    private double lostShare = 0.03;
    private long index;
    private boolean hasIssuedIds;

    /// Starts the real controllers at one of two members, which take turns. Each leads for a second
    /// too long.
    private void startMember(long id, ParticipantCaller caller) {
        InvocationHandler member = (_, method, arguments) -> switch (method.getName()) {
            case "store" -> store;
            case "clusterClock" -> (InstantSource) () -> Instant.ofEpochMilli(scheduler.nowMillis());
            case "time" -> ClusterTime.of(EntryTime.of(scheduler.nowMillis()));
            case "recordTime" -> null;
            case "clockStatus" -> new ClockStatus(scheduler.nowMillis(), 0, 0, 0);
            case "status" -> status(id);
            case "isPrimary" -> true;
            case "memory" -> new MemoryPools().get((HeapShare) arguments[0]);
            case "awaitLinearizable" -> reply(arguments[0], store);
            case "write" -> {
                send((Command) arguments[0], result -> reply(arguments[1], result));
                yield null;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        };
        var process = new SimProcess(scheduler, random, 1, this);
        var environment = new ControllerEnvironment(
                (Member) Proxy.newProxyInstance(Member.class.getClassLoader(), new Class<?>[] {Member.class}, member),
                process.executor(20_000),
                process.clock(),
                random,
                Runnable::run,
                type -> type.isInstance(caller) ? caller : CoordinatorSettings.DEFAULT,
                (_, defect) -> scheduler.after(0, () -> failed(defect)),
                null);
        ControllerGroup.start(environment, new TransactionsFeature().controllers());
    }

    private Member.MemberStatus status(long id) {
        long second = scheduler.nowNanos() / SECOND + 7 * id;
        long leader = second % 14 <= 7 ? id : 0;
        return new Member.MemberStatus(1, id, "", RaftRole.LEADER, leader, second / 14, 0, 0, 0, 0, 0, false, 0);
    }

    @SuppressWarnings("unchecked") // A proxy gets its arguments without their types.
    private static @Nullable Object reply(Object callback, @Nullable Object value) {
        ((Consumer<Outcome<Object>>) callback)
                .accept(
                        value == null
                                ? new Outcome.Unavailable<>(Outcome.Reason.TIMED_OUT, true)
                                : new Outcome.Answered<>(value));
        return null;
    }

    @Override
    public void lostPower() {}

    @Override
    public void failed(Throwable failure) {
        throw new AssertionError(failure);
    }

    @Override
    public void write(int client, TransactionOperation operation, Consumer<@Nullable ModuleResponse> then) {
        send(
                module.command(TransactionRequest.of(List.of(operation))),
                result -> then.accept(result instanceof CommandResult.ModuleResult own ? own.response() : null));
    }

    private void send(Command command, Consumer<@Nullable CommandResult> then) {
        double fault = random.nextDouble() / lostShare;
        // With frequent long delays, hardly any transaction would be quick.
        long delayNanos = random.nextLong(random.nextInt(hasIssuedIds ? 400 : 20) == 0 ? 3 * SECOND : SECOND / 50);
        scheduler.after(delayNanos, () -> {
            var result = fault < 1 ? null : apply(command);
            scheduler.after(SECOND / 100, () -> then.accept(fault < 2 ? null : result));
        });
    }

    private CommandResult apply(Command command) {
        var result =
                store.apply(1, ++index, scheduler.nowMillis(), List.of(command)).getFirst();
        store.publish();
        if (index % REQUESTS_PER_CHECK == 0) {
            module.checkInvariants(store.keys(TransactionsModule.NUMBER));
        }
        return result;
    }

    private TransactionReader reader() {
        return new TransactionReader(store.keys(TransactionsModule.NUMBER));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Tag("extended")
    void allTransactionsEndAsTheyWereDecided(long seed) {
        run(seed, false);
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    @Tag("extended")
    void anOperatorWhoRepeatsCommandsLeavesNoWorkHalfDone(long seed) {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        run(seed, true);
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    @Tag("extended")
    void quickTransactionsOfSeataEndAsTheyWereDecided(long seed) {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        hasIssuedIds = true;
        run(seed, false);
        var quick = module.tables().stream()
                .filter(table -> table.toString().equals("quick commits"))
                .findFirst()
                .orElseThrow();
        assertThat(quick.all().count(store.keys(TransactionsModule.NUMBER))).isPositive();
    }

    private void run(long seed, boolean hasOperator) {
        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        random = scheduler.randomness().of("requests", 0);
        var workload = new TransactionWorkload(scheduler, this, SECOND / 5);
        if (hasIssuedIds) {
            workload.issueIds();
        }
        if (hasOperator) {
            workload.startOperator(this::reader);
        }
        startMember(1, call -> workload.call(1, call));
        startMember(2, call -> workload.call(2, call));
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

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void repeatedSagasTakeEffectOnce(long seed) {
        scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        random = scheduler.randomness().of("requests", 0);
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        var workload = new RepeatedSagas(scheduler, this, 0);
        startMember(1, call -> workload.call(1, call));
        startMember(2, call -> workload.call(2, call));
        workload.start(CLIENTS);
        scheduler.run(40 * SECOND, () -> {}, () -> false);
        workload.calm();
        lostShare = 1e-9;
        scheduler.run(30 * SECOND, () -> {}, () -> false);
        assertThat(workload.check()).isGreaterThan(20);
        assertThat(workload.preventedUndos()).isPositive();
    }
}
