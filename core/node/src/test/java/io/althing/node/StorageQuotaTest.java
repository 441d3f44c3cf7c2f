package io.althing.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;
import org.junit.jupiter.api.Test;

class StorageQuotaTest {
    private static final long SELF = 7;
    private static final MemberAlarm OWN = new MemberAlarm(SELF, MemberAlarm.Kind.NO_SPACE);
    private static final MemberAlarm OTHERS = new MemberAlarm(8, MemberAlarm.Kind.NO_SPACE);

    private final Store store = Store.open(new MemoryDirectory().open());
    private long index;

    private void apply(Command command) {
        store.apply(1, ++index, List.of(command));
        store.publish();
    }

    private static Command.Put put(String key, int bytes) {
        return new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]), 0, false, false, false);
    }

    private List<Command> alarmsFor(StorageQuota quota, Command command) {
        return quota.alarmCommands(command, store, SELF);
    }

    @Test
    void aWriteThatFitsNeedsNoAlarm() {
        StorageQuota quota = new StorageQuota(10_000, false);
        assertThat(alarmsFor(quota, put("a", 9_000))).isEmpty();
        assertThat(alarmsFor(StorageQuota.NONE, put("a", 1 << 20))).isEmpty();
        assertThat(alarmsFor(new StorageQuota(-1, false), put("a", 1 << 20))).isEmpty();
    }

    @Test
    void aWriteThatDoesNotFitRaisesTheAlarmOnce() {
        StorageQuota quota = new StorageQuota(10_000, false);
        apply(put("a", 9_000));
        assertThat(alarmsFor(quota, put("b", 1_000))).containsExactly(new Command.RaiseAlarm(OWN));
        assertThat(alarmsFor(quota, new Command.Authenticated("ann", put("b", 1_000))))
                .containsExactly(new Command.RaiseAlarm(OWN));
        apply(new Command.RaiseAlarm(OWN));
        assertThat(alarmsFor(quota, put("b", 1_000))).isEmpty();
    }

    @Test
    void aTransactionCountsWithItsLargerBranch() {
        StorageQuota quota = new StorageQuota(2_000, false);
        var nested = new Command.Transaction(List.of(), List.of(put("a", 800), put("b", 800)), List.of());
        assertThat(alarmsFor(quota, new Command.Transaction(List.of(), List.of(nested), List.of(put("a", 1)))))
                .hasSize(1);
        assertThat(alarmsFor(quota, new Command.Transaction(List.of(), List.of(put("a", 800)), List.of(put("b", 800)))))
                .isEmpty();
    }

    @Test
    void commandsThatUseNoSpaceAreAlwaysAllowed() {
        StorageQuota quota = new StorageQuota(10_000, false);
        apply(put("a", 10_000));
        assertThat(alarmsFor(quota, new Command.DeleteRange(KeyRange.single(Bytes.utf8("a")), false)))
                .isEmpty();
        assertThat(alarmsFor(quota, new Command.Compact(1))).isEmpty();
        assertThat(alarmsFor(quota, new Command.RevokeLease(1))).isEmpty();
        assertThat(alarmsFor(quota, Command.GrantLease.ofSeconds(1, 60))).hasSize(1);
    }

    @Test
    void alarmsAreClearedOnceATenthIsFreeIfConfigured() {
        apply(put("a", 8_000));
        apply(new Command.RaiseAlarm(OWN));
        apply(new Command.RaiseAlarm(OTHERS));
        StorageQuota quota = new StorageQuota(10_000, true);
        assertThat(alarmsFor(quota, put("b", 1_200)))
                .as("it fits, but less than a tenth stays free")
                .isEmpty();
        assertThat(alarmsFor(quota, put("b", 100)))
                .containsExactly(new Command.ClearAlarm(OWN), new Command.ClearAlarm(OTHERS));
        assertThat(alarmsFor(new StorageQuota(10_000, false), put("b", 100))).isEmpty();
    }

    @Test
    void leasesThatFillTheHeapRaiseTheAlarmWithoutAQuotaAndKeysDoNot() {
        StorageQuota quota = new StorageQuota(-1, true, 400);
        apply(put("k".repeat(10_000), 50_000));
        apply(Command.GrantLease.ofSeconds(1, 60));
        assertThat(alarmsFor(quota, put("b", 1))).isEmpty();
        apply(Command.GrantLease.ofSeconds(2, 60));
        assertThat(alarmsFor(quota, put("b", 1))).containsExactly(new Command.RaiseAlarm(OWN));
        apply(new Command.RaiseAlarm(OWN));
        apply(new Command.RevokeLease(2));
        assertThat(alarmsFor(quota, put("b", 1))).containsExactly(new Command.ClearAlarm(OWN));
    }
}
