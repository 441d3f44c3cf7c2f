package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.ModuleResponse;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WorkBudgetTest {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);
    private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);
    private static final Bytes KEY = Bytes.utf8("key");

    private record Done() implements ModuleResponse {}

    /// A request is the position of what it does in `actions`.
    private static final class Scripted implements StateMachineModule {
        final List<Consumer<Workspace>> actions = new ArrayList<>();
        Consumer<Workspace> atLeaseEnd = _ -> {};
        boolean isOfController;

        @Override
        public int number() {
            return 200;
        }

        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            actions.get(Integer.parseInt(request.request().toString())).accept(keys);
            return new Done();
        }

        @Override
        public boolean isOfController(Command.ModuleRequest request, KeyspaceView keys) {
            return isOfController;
        }

        @Override
        public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
            atLeaseEnd.accept(keys);
        }
    }

    private final Scripted module = new Scripted();
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private long index;

    @AfterEach
    void close() {
        store.close();
    }

    /// Returns the failure of each command; null for one that was applied.
    private List<@Nullable Failure> apply(List<? extends Command> commands) {
        var failures = new ArrayList<@Nullable Failure>();
        for (CommandResult result : store.apply(1, ++index, List.<Command>copyOf(commands))) {
            failures.add(result instanceof CommandResult.Failed failed ? failed.failure() : null);
        }
        store.publish();
        return failures;
    }

    private @Nullable Failure apply(Command command) {
        return apply(List.of(command)).getFirst();
    }

    private Command.ModuleRequest request(Consumer<Workspace> action) {
        module.actions.add(action);
        return new Command.ModuleRequest(200, List.of(), true, Bytes.utf8("" + (module.actions.size() - 1)));
    }

    private Command.ModuleRequest putAndStep(long steps) {
        return request(keys -> {
            keys.put(KEY, KEY);
            keys.budget().step(steps);
        });
    }

    private static Command by(String user, Command.ModuleRequest request) {
        return request.onBehalfOf(Caller.of(user), null);
    }

    private static Command.Put put(String key, Bytes value, long lease) {
        return new Command.Put(Bytes.utf8(key), value, lease, false, false, false);
    }

    @Test
    void aCommandBeyondALimitIsTakenBack() {
        apply(request(keys -> keys.put(Bytes.utf8("large"), MEBIBYTE)));
        long revision = store.revision();
        assertThat(apply(putAndStep(2 * WorkBudget.STEPS_MAX))).isEqualTo(Failure.STEP_LIMIT);
        assertThat(apply(request(keys -> IntStream.range(0, 33).forEach(_ -> keys.put(KEY, MEBIBYTE)))))
                .isEqualTo(Failure.WRITE_LIMIT);
        assertThat(apply(request(keys -> IntStream.range(0, 129).forEach(_ -> keys.range(ALL, 1)))))
                .isEqualTo(Failure.READ_LIMIT);
        assertThat(apply(new Command.Batch(List.of(put("a", KEY, 0), putAndStep(2 * WorkBudget.STEPS_MAX)))))
                .isEqualTo(Failure.STEP_LIMIT);
        assertThat(store.revision()).isEqualTo(revision);
        assertThat(store.keys(200).get(KEY)).isNull();
        assertThat(store.size().keys()).isZero();
    }

    private void putRows(int from, int to) {
        assertThat(apply(request(keys -> IntStream.range(from, to)
                        .forEach(row -> keys.put(Bytes.utf8("" + (10_000_000 + row)), Bytes.EMPTY)))))
                .isNull();
    }

    @Test
    void aLongListOfKeysIsChargedAsMemory() {
        putRows(0, 3_000);
        KeyspaceView keys = store.keys(200).charging(WorkBudget.forRead(Long.MAX_VALUE, 100_000));

        assertThat(keys.rangeWithoutValues(ALL, 1_024)).hasSize(1_024);
        assertThatThrownBy(() -> keys.rangeWithoutValues(ALL, 3_000)).isInstanceOf(WorkBudget.Exceeded.class);
    }

    @Test
    void aReaderWithoutABudgetCannotListMoreRowsThanFitIntoTheHeap() {
        long rowsMax = Math.max(100_000, StoreOptions.DEFAULT.cacheBytes() / 512);
        for (int from = 0; from <= rowsMax; from += 50_000) {
            putRows(from, from + 50_000);
        }

        assertThat(store.keys(200).rangeWithoutValues(ALL, 2_000)).hasSize(2_000);
        assertThatThrownBy(() -> store.keys(200).rangeWithoutValues(ALL, Integer.MAX_VALUE))
                .isInstanceOf(WorkBudget.Exceeded.class);
    }

    @Test
    void aModuleCannotHideThatItIsOverBudget() {
        assertThat(apply(request(keys -> {
                    try {
                        keys.budget().step(2 * WorkBudget.STEPS_MAX);
                    } catch (RuntimeException _) {
                        keys.put(KEY, KEY);
                    }
                })))
                .isEqualTo(Failure.STEP_LIMIT);
        assertThat(store.keys(200).get(KEY)).isNull();
    }

    @Test
    void oneUserLeavesAThirdOfAnEntryAndSmallCommandsAlwaysFit() {
        var half = putAndStep(WorkBudget.STEPS_MAX / 2);
        var results = apply(List.of(
                by("a", half),
                by("a", half),
                by("a", half),
                by("b", half),
                by("c", half),
                by("c", putAndStep(1_000)),
                put("k", MEBIBYTE, 0)));
        assertThat(results).containsExactly(null, null, Failure.ENTRY_FULL, null, Failure.ENTRY_FULL, null, null);
        assertThat(apply(by("a", half))).isNull();
    }

    @Test
    void putsThatCopyAValueAreLimitedInAnEntry() {
        apply(put("k", MEBIBYTE, 0));
        var results =
                apply(Collections.nCopies(100, new Command.Put(Bytes.utf8("k"), Bytes.EMPTY, 0, false, true, false)));
        assertThat(Collections.frequency(results, Failure.ENTRY_FULL)).isEqualTo(68);
        assertThat(store.lastHeldBytes()).isGreaterThan(WorkBudget.WRITTEN_BYTES_MAX);
    }

    @Test
    void aSmallResultFitsAfterOthersHaveUsedTheResultsOfTheEntry() {
        apply(List.of(put("large", Bytes.wrap(new byte[(1 << 20) - 200]), 0), put("small", KEY, 0)));
        var commands = new ArrayList<>(Collections.nCopies(32, putAndRead("large")));
        commands.add(putAndRead("small"));
        assertThat(apply(commands)).containsOnlyNulls();
    }

    private static Command.Transaction putAndRead(String key) {
        return new Command.Transaction(
                List.of(), List.of(put("x", KEY, 0), RangeQuery.of(KeyRange.single(Bytes.utf8(key)))), List.of());
    }

    @Test
    void anOperationOfAControllerIsRepeatedInItsSmallestStep() {
        module.isOfController = true;
        var request = request(keys -> {
            keys.put(KEY, Bytes.utf8(keys.budget().isSpent() ? "least" : "all"));
            keys.budget().step(2 * WorkBudget.STEPS_MAX);
        });
        assertThat(apply(by("other", request))).isEqualTo(Failure.STEP_LIMIT);
        assertThat(apply(by("root", request))).isNull();
        assertThat(store.keys(200).range(ALL, 1).getFirst().value()).isEqualTo(Bytes.utf8("least"));
    }

    @Test
    void theEndOfALeaseIsNotTooLargeAndFurtherOnesWaitForTheNextEntry() {
        module.atLeaseEnd = keys -> keys.budget().step(3 * WorkBudget.STEPS_MAX);
        apply(IntStream.rangeClosed(1, 4)
                .mapToObj(id -> Command.GrantLease.ofSeconds(id, 10))
                .toList());
        assertThat(apply(List.of(
                        new Command.RevokeLease(1),
                        new Command.RevokeLease(2),
                        new Command.ExpireLeases(1, index, List.of(3L, 4L)))))
                .containsExactly(null, Failure.STEP_LIMIT, null);
        assertThat(store.leases()).extracting(GrantedLease::id).containsExactly(2L, 4L);
    }

    @Test
    void theRowsOnALeaseHaveALimitedSize() {
        apply(Command.GrantLease.ofSeconds(1, 10));
        for (int i = 0; i < 64; i++) {
            Bytes key = Bytes.utf8("k" + i);
            assertThat(apply(request(keys -> keys.put(key, MEBIBYTE, 1))))
                    .isEqualTo(i < 63 ? null : Failure.LEASE_FULL);
        }
        assertThat(apply(request(keys -> keys.put(Bytes.utf8("k0"), MEBIBYTE, 1))))
                .isNull();
    }

    @Test
    @Tag("thorough")
    void manyKeysAreLimitedOnALeaseAndInTransactionsButOneDeleteRemovesThem() {
        apply(List.of(Command.GrantLease.ofSeconds(1, 10), Command.GrantLease.ofSeconds(2, 10)));
        apply(IntStream.range(0, WorkBudget.LEASE_KEYS_MAX)
                .mapToObj(i -> put("k" + (1_000_000 + i), Bytes.EMPTY, 1))
                .toList());
        assertThat(apply(List.of(put("more", KEY, 1), put("k1000000", KEY, 1), put("other", KEY, 2))))
                .containsExactly(Failure.LEASE_FULL, null, null);

        var conditions = Collections.nCopies(
                300, new KeyCondition(ALL, KeyCondition.Target.VERSION, KeyCondition.Relation.GREATER, 0, Bytes.EMPTY));
        List<KeyOperation> write = List.of(put("x", KEY, 0));
        assertThat(apply(new Command.Transaction(conditions, write, write))).isEqualTo(Failure.STEP_LIMIT);
        assertThat(store.read(new Command.Transaction(conditions, List.of(), List.of())))
                .isEqualTo(new CommandResult.Failed(store.revision(), Failure.STEP_LIMIT));

        assertThat(apply(new Command.DeleteRange(ALL, false))).isNull();
        assertThat(store.size().keys()).isZero();
    }
}
