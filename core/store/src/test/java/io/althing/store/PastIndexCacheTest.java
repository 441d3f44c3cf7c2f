package io.althing.store;

import static io.althing.store.StoreFixture.all;
import static io.althing.store.StoreFixture.always;
import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.RangeQuery.Order;
import io.althing.store.command.RangeQuery.Target;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.keyspace.PastIndexCache;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ranges that are read page by page at the revision of the first page, while keys are written.
class PastIndexCacheTest {
    private static final int KEYS = 400;
    private static final int PAGE = 50;

    private final Random random = new Random(11);
    private long index;

    @Test
    void allPagesShowTheRevisionOfTheFirst(@TempDir Path directory) {
        for (Engine engine : List.of(new MemoryDirectory().open(), new RocksDbDirectory(directory).open())) {
            index = 0;
            try (var store = Store.open(engine)) {
                for (int i = 0; i < KEYS; i++) {
                    write(store, putOf(key(i), "first"));
                }
                for (int i = 0; i < 20; i++) {
                    assertThatListsAreOfOneTime(store);
                }
            }
        }
    }

    private void assertThatListsAreOfOneTime(Store store) {
        var present = read(store, RangeQuery.of(all()));
        var piece = new RangePageQuery(all(), store.revision(), false, 10_000, 1 << 20);
        var pages = new ArrayList<KeyValue>();
        var range = all();
        boolean hasMore = true;
        while (hasMore) {
            var page = read(store, query(range, present.revision(), PAGE, Order.NONE, Target.KEY));
            assertThat(page.count()).isEqualTo(present.count() - pages.size());
            pages.addAll(page.pairs());
            range = new KeyRange(KeyRange.single(pages.getLast().key()).to(), null);
            hasMore = page.hasMore();
            writeSome(store);
        }
        assertThat(pages).isEqualTo(present.pairs());
        long revision = present.revision();
        assertThat(read(store, query(all(), revision, 0, Order.DESCEND, Target.KEY))
                        .pairs())
                .isEqualTo(present.pairs().reversed());
        var byModification = new ArrayList<>(present.pairs());
        byModification.sort((one, other) -> Long.compare(one.modRevision(), other.modRevision()));
        assertThat(read(store, query(all(), revision, 0, Order.ASCEND, Target.MOD))
                        .pairs())
                .isEqualTo(byModification);
        assertThat(((CommandResult.Range) store.rangePage(Caller.ANONYMOUS, piece, MemoryBudget.UNBOUNDED)).pairs())
                .isEqualTo(present.pairs());
    }

    /// Keys are created, deleted and created again, missing keys are deleted, and a revision
    /// changes several.
    private void writeSome(Store store) {
        for (int i = 0; i < 15; i++) {
            String key = key(random.nextInt(2 * KEYS));
            String other = key(random.nextInt(KEYS));
            write(
                    store,
                    switch (random.nextInt(4)) {
                        case 0 -> deleteOf(key);
                        case 1 -> always(putOf(key, "a" + index), deleteOf(other + "-"), putOf(other + "+", "b"));
                        default -> putOf(key, "c" + index);
                    });
        }
    }

    @Test
    void aCompactedPageIsRefusedEvenIfItWasReadBefore() {
        var storeFixture = new StoreFixture();
        for (int i = 0; i < KEYS; i++) {
            storeFixture.put(key(i), "first");
        }
        long past = storeFixture.store.revision();
        storeFixture.put(key(1), "second");
        var query = query(all(), past, PAGE, Order.NONE, Target.KEY);
        assertThat(read(storeFixture.store, query).pairs()).hasSize(PAGE);
        storeFixture.apply(new Command.Compact(past + 1));
        storeFixture.sweep();
        assertThat(storeFixture.store.range(query))
                .isEqualTo(new CommandResult.Failed(past + 1, CommandResult.Failure.COMPACTED));
    }

    /// A cached index is used for any range; a dropped one is not made again for a small range.
    @Test
    void isMadeOnceForARangeAndDroppedWhenFarBehind() {
        var storeFixture = new StoreFixture();
        for (int i = 0; i < KEYS; i++) {
            storeFixture.put(key(i), "first");
        }
        long past = storeFixture.store.revision();
        storeFixture.put(key(1), "second");
        storeFixture.delete(key(2));
        PublishedState state = storeFixture.store.publishedState();
        var keys = new PastIndexCache(storeFixture.store.engine());
        var few = new KeyRange(Bytes.utf8(key(3)), Bytes.utf8(key(4)));

        assertThat(keys.at(state.keys(), state.applied().revision(), few, past, MemoryBudget.UNBOUNDED))
                .isNull();
        var made = keys.at(state.keys(), state.applied().revision(), all(), past, MemoryBudget.UNBOUNDED);
        assertThat(made).isNotNull();
        made.verify(_ -> {});
        assertThat(made.size()).isEqualTo(KEYS);
        assertThat(keys.at(state.keys(), state.applied().revision(), few, past, MemoryBudget.UNBOUNDED))
                .isSameAs(made);
        keys.published(past + 32_768);
        assertThat(keys.at(state.keys(), state.applied().revision(), few, past, MemoryBudget.UNBOUNDED))
                .isSameAs(made);
        keys.published(past + 32_769);
        assertThat(keys.at(state.keys(), state.applied().revision(), few, past, MemoryBudget.UNBOUNDED))
                .isNull();
    }

    @Test
    void isNotMadeWhereOneRevisionChangedVeryManyKeys() {
        var storeFixture = new StoreFixture();
        var puts = new ArrayList<Command>();
        for (int i = 0; i < 16_385; i++) {
            puts.add(putOf("many" + i, ""));
        }
        storeFixture.store.apply(1, 1, puts);
        storeFixture.store.publish();
        long past = storeFixture.store.revision();
        var few = always(putOf("few1", ""), putOf("few2", ""), putOf("few3", ""));
        storeFixture.store.apply(1, 2, List.of(new Command.DeleteRange(all(), false), few));
        storeFixture.store.publish();
        PublishedState state = storeFixture.store.publishedState();
        var keys = new PastIndexCache(storeFixture.store.engine());

        assertThat(state.applied().revision()).isEqualTo(past + 2);
        assertThat(keys.at(state.keys(), state.applied().revision(), all(), past + 1, MemoryBudget.UNBOUNDED))
                .isNotNull();
        assertThat(keys.at(state.keys(), state.applied().revision(), all(), past, MemoryBudget.UNBOUNDED))
                .isNull();
    }

    private void write(Store store, Command command) {
        store.apply(1, ++index, List.of(command));
        store.publish();
    }

    private static CommandResult.Range read(Store store, RangeQuery query) {
        return (CommandResult.Range) store.range(query);
    }

    private static RangeQuery query(KeyRange range, long revision, long limit, Order order, Target target) {
        return new RangeQuery(range, limit, revision, order, target, false, false, 0, 0, 0, 0);
    }

    private static String key(int number) {
        return String.format("k%04d", number);
    }
}
