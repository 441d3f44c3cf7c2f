package io.althing.feature.keys.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.keys.state.KeysResponse.Conflict;
import io.althing.feature.keys.state.KeysResponse.Ended;
import io.althing.feature.keys.state.KeysResponse.LockState;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Commits, locks and outcomes of transactions over ordinary keys, on a store in memory.
class KeysModuleTest {
    private static final long DEADLINE_MILLIS = 61_000;
    private static final TxId FIRST = new TxId(DEADLINE_MILLIS, 1);
    private static final TxId SECOND = new TxId(DEADLINE_MILLIS, 2);
    private static final TxId THIRD = new TxId(DEADLINE_MILLIS, 3);

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(KeysModule.MACHINE));
    private long index;
    private long nowMillis = 1_000;

    @BeforeEach
    void enableAllFeatures() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
    }

    @AfterEach
    void checkInvariants() {
        KeysModule.MACHINE.checkInvariants(store.keys(KeysModule.MACHINE.number()));
        store.close();
    }

    private CommandResult apply(Command command) {
        CommandResult result =
                store.apply(1, ++index, nowMillis, List.of(command)).getFirst();
        store.publish();
        return result;
    }

    private ModuleResponse send(KeysOperation operation) {
        return ((CommandResult.ModuleResult) apply(KeysModule.MACHINE.command(operation))).response();
    }

    /// Returns the revision of the write.
    private long put(String key) {
        apply(new Command.Put(Bytes.utf8(key), Bytes.EMPTY, 0, false, false, false));
        return store.revision();
    }

    private static KeyName name(String key) {
        return new KeyName(false, Bytes.utf8(key));
    }

    private ModuleResponse lock(TxId transaction, String key) {
        return send(new KeysOperation.TakeLock(transaction, name(key), "ann", ""));
    }

    private ModuleResponse commit(TxId transaction, long snapshot, ReadSet reads, String written) {
        return send(new KeysOperation.CommitOrdinary(
                transaction, "", snapshot, reads, List.of(Bytes.utf8(written)), List.of(), 0));
    }

    private static void assertEnded(ModuleResponse response, Ended.State state) {
        assertThat(response)
                .isInstanceOfSatisfying(
                        Ended.class, ended -> assertThat(ended.state()).isEqualTo(state));
    }

    private static void assertRefused(ModuleResponse response, KeysReason reason) {
        assertThat(response)
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }

    @Test
    void aWriteConflictsWithAChangeAfterItsSnapshot() {
        long snapshot = put("a");
        long changed = put("a");

        assertThat(commit(FIRST, snapshot, ReadSet.NONE, "a")).isEqualTo(new Conflict(name("a"), false));
        assertEnded(commit(SECOND, changed, ReadSet.NONE, "a"), Ended.State.COMMITTED);
    }

    @Test
    void aNewKeyInARangeThatWasReadIsAConflict() {
        long snapshot = put("a/1");
        var reads = new ReadSet(List.of(), List.of(new ReadSet.Span(Bytes.utf8("a/"), Bytes.utf8("a0"), 1)));
        assertEnded(commit(FIRST, snapshot, reads, "b"), Ended.State.COMMITTED);

        put("a/2");

        assertThat(commit(SECOND, snapshot, reads, "c")).isEqualTo(new Conflict(name("a/2"), false));
    }

    @Test
    void aLockRefusesOtherWritersAndPassesToItsFirstWaiter() {
        assertThat(lock(FIRST, "a")).isEqualTo(new LockState(true));
        assertThat(lock(THIRD, "a")).isEqualTo(new LockState(false));
        assertThat(lock(SECOND, "a")).isEqualTo(new LockState(false));
        assertThat(commit(SECOND, 0, ReadSet.NONE, "a")).isEqualTo(new Conflict(name("a"), true));

        assertEnded(commit(FIRST, 0, ReadSet.NONE, "a"), Ended.State.COMMITTED);

        assertThat(lock(SECOND, "a")).isEqualTo(new LockState(false));
        assertThat(lock(THIRD, "a")).isEqualTo(new LockState(true));
    }

    @Test
    void theTransactionThatClosesACycleLosesItsLocks() {
        lock(FIRST, "a");
        lock(SECOND, "b");
        lock(FIRST, "b");

        assertThat(lock(SECOND, "a"))
                .isEqualTo(new KeysResponse.Deadlock(
                        List.of(new KeysResponse.Edge(SECOND, name("a")), new KeysResponse.Edge(FIRST, name("b")))));
        assertThat(lock(FIRST, "b")).isEqualTo(new LockState(true));
    }

    @Test
    void aTransactionEndsOnlyOnce() {
        ModuleResponse committed = commit(FIRST, 0, ReadSet.NONE, "a");
        assertEnded(committed, Ended.State.COMMITTED);
        assertThat(send(new KeysOperation.RollBack(FIRST, ""))).isEqualTo(committed);

        assertEnded(send(new KeysOperation.RollBack(SECOND, "")), Ended.State.ROLLED_BACK);
        assertRefused(commit(SECOND, 0, ReadSet.NONE, "b"), KeysReason.ENDED);
    }

    @Test
    void aTransactionAfterItsDeadlineCannotCommitAndLosesItsLocks() {
        lock(FIRST, "a");
        nowMillis = DEADLINE_MILLIS;

        assertRefused(commit(FIRST, 0, ReadSet.NONE, "a"), KeysReason.TIMED_OUT);
        send(new KeysOperation.CleanUp());
        assertThat(lock(new TxId(2 * DEADLINE_MILLIS, 4), "a")).isEqualTo(new LockState(true));
    }

    @Test
    void aJumpOfTheDateDeletesNoOutcomeWhileItsClientCanStillWait() {
        commit(FIRST, 0, ReadSet.NONE, "a");

        cleanUpAfterJump(0);
        cleanUpAfterJump(DEADLINE_MILLIS - nowMillis);
        assertEnded(send(new KeysOperation.RollBack(FIRST, "")), Ended.State.COMMITTED);
        cleanUpAfterJump(KeysLimits.TIMEOUT_MAX.toMillis());
        assertEnded(send(new KeysOperation.RollBack(FIRST, "")), Ended.State.FORGOTTEN);
    }

    private void cleanUpAfterJump(long passedMillis) {
        var time = new EntryTime(store.time().dateMillis() + 86_400_000, 0, 0, passedMillis);
        store.apply(
                1,
                ++index,
                time,
                List.of(KeysModule.MACHINE.command(new KeysOperation.CleanUp())),
                ApplySupervisor.STRICT);
        store.publish();
    }
}
