package io.althing.store;

import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.engine.CacheMiss;
import io.althing.store.engine.CacheOnly;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.VersionCompactedException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// The index on disk: its cache, its checkpoints, the deletion of old pages, and damage.
class PagedIndexTest {
    private static final int KEYS = 5_000;
    private static final long CACHE_BYTES = 128 << 10;
    private static final long RETENTION_MILLIS = 10_000;
    private static final StoreOptions OPTIONS = new StoreOptions(CACHE_BYTES, 16, 1_000, RETENTION_MILLIS);
    private static final ScriptModule MODULE = new ScriptModule(7, "script");
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = open();
    private long nowMillis = 1;

    private Store open() {
        return Store.open(home.open(), StateMachineModules.of(MODULE), OPTIONS);
    }

    private void restart() {
        store.flush();
        store.close();
        store = open();
    }

    /// Applies a command, and maintains the index as a member does.
    private void apply(Command command) {
        store.apply(1, store.applied().index() + 1, nowMillis, List.of(command));
        store.publish();
        while (store.maintenance().isIndexMaintenanceDue(false)) {
            store.maintenance().maintainIndex(false);
        }
    }

    private void fill() {
        IntStream.range(0, KEYS).forEach(i -> apply(putOf("key " + i, "value " + i)));
        store.checkpointIndex();
    }

    private String get(String key) {
        var range = (CommandResult.Range) store.range(RangeQuery.of(single(key)));
        return range.pairs().getFirst().value().toString();
    }

    @Test
    void theCachesStayWithinTheirLimit() {
        fill();
        for (int i = 0; i < KEYS; i++) {
            assertThat(get("key " + i)).isEqualTo("value " + i);
        }

        assertThat(store.cacheUsage().usedBytes()).isBetween(CACHE_BYTES / 4, CACHE_BYTES);
        assertThat(store.cacheUsage().pageReads()).isPositive();
    }

    @Test
    void releasedCachesAreEmptyAndLoseNoChange() {
        fill();
        apply(putOf("key 0", "after the checkpoint"));

        store.releaseMemory();

        assertThat(store.cacheUsage().usedBytes()).isZero();
        assertThat(get("key 0")).isEqualTo("after the checkpoint");
        IntStream.range(1, KEYS).forEach(i -> assertThat(get("key " + i)).isEqualTo("value " + i));
    }

    @Test
    void aStartReadsNoPageAndNoChangeBeforeTheCheckpoint() {
        fill();
        // A start that read these rows would now find no keys.
        Engine.Batch batch = store.engine().newBatch();
        batch.deleteRange(Column.CHANGES, ChangeKey.from(0, 0), ChangeKey.from(0, store.revision() + 1));
        store.engine().write(batch);
        long liveBytes = store.liveBytes();
        restart();

        assertThat(store.size().keys()).isEqualTo(KEYS);
        assertThat(store.liveBytes()).isEqualTo(liveBytes);
        assertThat(store.cacheUsage().pageReads()).isZero();
    }

    @Test
    void countingReadsOnlyThePagesAtTheEndsOfTheRange() {
        fill();
        restart();
        var query = new RangeQuery(
                new KeyRange(Bytes.utf8("key 1"), Bytes.utf8("key 4")),
                0,
                0,
                RangeQuery.Order.NONE,
                RangeQuery.Target.KEY,
                false,
                true,
                0,
                0,
                0,
                0);

        assertThat(((CommandResult.Range) store.range(query)).count()).isEqualTo(3 * 1_111);
        assertThat(store.cacheUsage().pageReads()).isLessThan(10);
    }

    @Test
    void aKeyStaysDeletedWhenItsDeletionIsCompacted() {
        apply(putOf("a", "1"));
        store.checkpointIndex();
        apply(deleteOf("a"));
        apply(putOf("b", "2"));
        apply(new Command.Compact(store.revision()));
        while (store.maintenance().compactStep()) {
            // To the end.
        }
        restart();

        assertThat(store.size().keys()).isOne();
    }

    @Test
    void overwritesLeakNoPagesAcrossRestarts() {
        fill();
        var random = new Random(5);
        for (int i = 1; i <= 3_000; i++) {
            nowMillis += 100;
            apply(putOf("key " + random.nextInt(KEYS), "new"));
            if (i % 700 == 0) {
                restart();
            }
        }
        store.maintenance().verifyIndex();
        apply(new Command.DeleteRange(StoreFixture.all(), false));
        store.checkpointIndex();
        nowMillis += RETENTION_MILLIS;
        apply(deleteOf("missing"));

        var pages = new AtomicInteger();
        changePages((_, _) -> pages.incrementAndGet());
        assertThat(pages).hasValue(0);
    }

    @Test
    void anOldViewWorksUntilItsPagesAreDeleted() {
        apply(MODULE.request("put a 1"));
        store.checkpointIndex();
        KeyspaceView old = store.keys(MODULE.number());
        replaceModulePage();
        assertThat(old.count(ALL)).isOne();

        KeyspaceView older = store.keys(MODULE.number());
        replaceModulePage();
        passRetention();
        assertThatThrownBy(() -> older.count(ALL)).isInstanceOf(VersionCompactedException.class);
    }

    @Test
    void aReadThatOutlastsItsPagesSucceedsAtTheSecondAttempt() {
        replaceModulePage();
        var attempts = new AtomicInteger();

        int count = store.read(MODULE.number(), view -> {
            attempts.incrementAndGet();
            replaceModulePage();
            passRetention();
            return view.count(ALL);
        });

        assertThat(attempts).hasValue(2);
        assertThat(count).isEqualTo(2);
    }

    /// Readers keep a view until the revision changes.
    @Test
    void aCommandThatIsRolledBackReplacesNoPage() {
        replaceModulePage();
        KeyspaceView view = store.keys(MODULE.number());
        apply(MODULE.request("save; put a 1; put b 2; undo"));
        store.checkpointIndex();
        passRetention();

        assertThat(view.count(ALL)).isOne();
    }

    @Test
    void aKeyThatIsPutAndDeletedInOneCommandLeavesTheCurrentStateReadable() {
        replaceModulePage();
        apply(MODULE.request("put a 1; delete a"));
        store.checkpointIndex();
        passRetention();

        assertThat(store.keys(MODULE.number()).count(ALL)).isOne();
    }

    private void replaceModulePage() {
        apply(MODULE.request("put k" + store.revision() + " 1"));
        store.checkpointIndex();
    }

    private void passRetention() {
        nowMillis += RETENTION_MILLIS;
        apply(deleteOf("missing"));
    }

    @Test
    void aDamagedPageIsNeverUsed() {
        fill();
        changePages((batch, row) -> {
            byte[] page = row.value();
            page[page.length / 2] ^= 1;
            batch.put(Column.INDEX, row.key(), page);
        });
        restart();

        assertDamage(() -> get("key 1"));
        assertDamage(() -> apply(putOf("key 1", "")));
    }

    /// The command must stop the member. Refusing it would let this member diverge from the others.
    @Test
    void aMissingPageOfTheCurrentStateIsDamage() {
        fill();
        changePages((batch, row) -> batch.delete(Column.INDEX, row.key()));
        restart();

        assertDamage(() -> get("key 1"));
        assertDamage(() -> apply(deleteOf("key 1")));
    }

    /// Callers repeat a read whose view is too old. They would do that forever here.
    @Test
    void aMissingPageInAViewOfTheCurrentStateIsDamage() {
        replaceModulePage();
        changePages((batch, row) -> batch.delete(Column.INDEX, row.key()));
        restart();
        KeyspaceView view = store.keys(MODULE.number());

        assertDamage(() -> view.get(Bytes.EMPTY));
        assertDamage(() -> view.count(ALL));
        assertDamage(() -> view.range(ALL, 1));
        assertDamage(() -> view.rangeWithoutValues(ALL, 1));
    }

    private void changePages(BiConsumer<Engine.Batch, Engine.Cursor> change) {
        Engine.Batch batch = store.engine().newBatch();
        try (var rows = store.engine().scan(Column.INDEX, new byte[] {'P'}, new byte[] {'P' + 1})) {
            while (rows.next()) {
                change.accept(batch, rows);
            }
        }
        store.engine().write(batch);
    }

    @Test
    void readersReportDamageAlsoAfterTheStoreWasReplaced() {
        var reported = new AtomicInteger();
        store.onReadFailure(_ -> reported.incrementAndGet());
        apply(putOf("a", "1"));
        replaceModulePage();
        changePages((batch, row) -> batch.delete(Column.INDEX, row.key()));
        store.flush();
        store.close();
        store = store.reopenWith(home.open());

        assertDamage(() -> get("a"));
        assertThat(reported).hasValue(1);
        assertDamage(() -> store.keys(MODULE.number()).count(ALL));
        assertThat(reported).hasValue(2);
    }

    private static void assertDamage(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        EngineFailure.class,
                        failure -> assertThat(failure.isDamage()).isTrue());
    }

    @Test
    void aReadThatMustNotBlockFailsUntilItsDataIsCached() {
        fill();
        restart();

        assertThatThrownBy(() -> CacheOnly.call(() -> get("key 7"))).isInstanceOf(CacheMiss.class);
        assertThat(get("key 7")).isEqualTo("value 7");
        assertThat(CacheOnly.call(() -> get("key 7"))).isEqualTo("value 7");
    }
}
