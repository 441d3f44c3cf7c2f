package io.althing.store;

import static io.althing.store.StoreFixture.all;
import static io.althing.store.StoreFixture.always;
import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.index.StoreOptions;
import io.althing.store.keyspace.KeyspaceHistory;
import io.althing.store.keyspace.VersionCache;
import io.althing.store.keyspace.VersionReader;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StoreWatchTest {
    private static final int PLENTY = 1 << 20;

    private final StoreFixture storeFixture = new StoreFixture();

    @Test
    void aWatcherFromNowSeesOnlyWhatComesAfter() {
        storeFixture.put("a", "before");
        var storeWatcher = watch(all(), 0);
        assertThat(storeWatcher.isSynced()).isTrue();
        assertThat(storeWatcher.poll(PLENTY)).isEqualTo(new PollResult.NoEvents(2));
        storeFixture.put("a", "after");
        assertThat(told(storeWatcher)).containsExactly("put a=after@3");
        assertThat(storeWatcher.poll(PLENTY)).isEqualTo(new PollResult.NoEvents(3));
    }

    @Test
    void eventsOfATransactionComeInItsOrder() {
        var storeWatcher = watch(all(), 0);
        storeFixture.put("c", "");
        storeFixture.apply(always(putOf("b", "1"), deleteOf("c"), putOf("a", "2")));
        assertThat(told(storeWatcher)).containsExactly("put c=@2", "put b=1@3", "delete c@3", "put a=2@3");
    }

    @Test
    void aRevokedLeaseDeletesItsKeysInOrderInOneRevision() {
        storeFixture.apply(Command.GrantLease.ofSeconds(7, 60));
        for (String key : List.of("c", "a", "b")) {
            storeFixture.put(key, "", 7);
        }
        var storeWatcher = watch(all(), 0);
        storeFixture.apply(new Command.RevokeLease(7));
        assertThat(told(storeWatcher)).containsExactly("delete a@5", "delete b@5", "delete c@5");
    }

    @Test
    void aWatchFromTheTombstonesRevisionSeesTheDeleteAfterCompactingThere() {
        storeFixture.put("a", "x");
        storeFixture.delete("a");
        storeFixture.apply(new Command.Compact(3));
        storeFixture.sweep();
        storeFixture.store.close();
        storeFixture.store = Store.open(storeFixture.home.open());
        assertThat(told(watch(all(), 3))).containsExactly("delete a@3");
        assertThat(watch(all(), 2).poll(PLENTY)).isEqualTo(new PollResult.Compacted(3));
    }

    @Test
    void aWatcherWithAFutureStartIsNotSynced() {
        storeFixture.put("a", "2");
        var storeWatcher = watch(all(), 5);
        storeFixture.put("a", "3");
        storeFixture.put("a", "4");
        assertThat(storeWatcher.poll(PLENTY)).isEqualTo(new PollResult.NoEvents(4));
        assertThat(storeWatcher.isSynced()).isFalse();
        storeFixture.put("a", "5");
        storeFixture.put("a", "6");
        assertThat(told(storeWatcher)).containsExactly("put a=5@5", "put a=6@6");
        assertThat(storeWatcher.isSynced()).isTrue();
    }

    @Test
    void previousPairsComeWithChangesAndDeletesButNotWithCreations() {
        var storeWatcher = storeFixture.store.watches().open(all(), 0, true, true, true, () -> {});
        storeFixture.put("a", "1");
        storeFixture.put("a", "2");
        storeFixture.delete("a");
        storeFixture.put("a", "3");
        var keyEvents = ((PollResult.Events) storeWatcher.poll(PLENTY)).keyEvents();
        assertThat(keyEvents)
                .extracting(keyEvent -> keyEvent.previous() == null
                        ? ""
                        : keyEvent.previous().value().toString())
                .containsExactly("", "1", "2", "");
        assertThat(keyEvents.get(2).pair()).isEqualTo(new KeyValue(Bytes.utf8("a"), 0, 4, 0, Bytes.EMPTY, 0));
    }

    @Test
    void aCompactedPreviousPairIsLeftOut() {
        storeFixture.put("a", "1");
        storeFixture.put("a", "2");
        storeFixture.apply(new Command.Compact(3));
        storeFixture.sweep();
        var storeWatcher = storeFixture.store.watches().open(all(), 3, true, true, true, () -> {});
        var keyEvents = ((PollResult.Events) storeWatcher.poll(PLENTY)).keyEvents();
        assertThat(keyEvents).extracting(KeyEvent::previous).containsOnlyNulls();
    }

    @Test
    void possiblyCompactedHistoryIsNotReturned() {
        storeFixture.put("a", "1");
        storeFixture.put("b", "2");
        storeFixture.put("a", "3");
        storeFixture.apply(new Command.Compact(3));
        storeFixture.sweep();
        var engine = storeFixture.store.engine();
        var publishedState = storeFixture.store.publishedState();
        var history = new KeyspaceHistory(
                engine,
                new VersionReader(engine, KeyspaceId.CLIENTS, new VersionCache(0)),
                KeyspaceId.CLIENTS,
                () -> publishedState.applied().revision(),
                publishedState::compactedRevision);
        assertThat(history.changes(2, 5, key -> !key.isEmpty(), PLENTY)).isNull();
        assertThat(history.changes(3, 5, key -> !key.isEmpty(), PLENTY)).isNotNull();
    }

    @Test
    void compactionDoesNotTouchAWatcherInStep() {
        var storeWatcher = watch(all(), 0);
        for (int i = 0; i < 10; i++) {
            storeFixture.put("a", "x");
        }
        storeFixture.apply(new Command.Compact(11));
        storeFixture.sweep();
        assertThat(told(storeWatcher)).hasSize(10);
    }

    @Test
    void aWatcherThatNeverPolledMissesNothing() {
        var storeWatcher = watch(single("a"), 0);
        int puts = 20_000;
        for (int i = 0; i < puts; i++) {
            storeFixture.put(i % 2 == 0 ? "a" : "b", "" + i);
        }
        assertThat(storeWatcher.isSynced()).isFalse();
        var seen = new ArrayList<KeyEvent>();
        while (storeWatcher.poll(2_000) instanceof PollResult.Events(var keyEvents, var _, var _)) {
            seen.addAll(keyEvents);
        }
        assertThat(seen).hasSize(puts / 2);
        for (int i = 0; i < seen.size(); i++) {
            assertThat(seen.get(i).pair().modRevision()).isEqualTo(2 + 2L * i);
        }
        assertThat(storeWatcher.isSynced()).isTrue();
    }

    @Test
    void aWatcherBehindMuchHistoryCatchesUpInSteps() {
        for (int i = 0; i < 30_000; i++) {
            storeFixture.put("noise", "");
        }
        storeFixture.put("a", "signal");
        storeFixture.store.close();
        storeFixture.store = Store.open(storeFixture.home.open());
        var calls = new AtomicInteger();
        var storeWatcher = storeFixture.store.watches().open(single("a"), 1, true, true, false, calls::incrementAndGet);
        int polls = 0;
        PollResult pollResult = storeWatcher.poll(PLENTY);
        while (pollResult instanceof PollResult.NoEvents && calls.getAndSet(0) > 0) {
            polls++;
            pollResult = storeWatcher.poll(PLENTY);
        }
        assertThat(polls).isGreaterThan(1);
        assertThat(pollResult).isInstanceOf(PollResult.Events.class);
    }

    @Test
    void watchersContinueWithAnotherStore() {
        var live = watch(all(), 0);
        storeFixture.put("a", "1");
        var idle = watch(single("idle"), 0);
        assertThat(told(live)).containsExactly("put a=1@2");
        idle.poll(PLENTY);
        live.poll(PLENTY);
        var hub = storeFixture.store.watches();
        var leader = new StoreFixture();
        for (String value : List.of("1", "2", "3")) {
            leader.put("a", value);
        }
        leader.apply(new Command.Compact(3));
        leader.sweep();

        storeFixture.store.close();
        assertThat(live.poll(PLENTY)).isInstanceOf(PollResult.NoEvents.class);
        leader.store.close();
        var next = Store.open(leader.home.open(), hub, StoreOptions.DEFAULT);
        assertThat(told(live)).containsExactly("put a=2@3", "put a=3@4");
        assertThat(idle.poll(PLENTY)).isEqualTo(new PollResult.NoEvents(4));
        assertThat(next.watches()).isSameAs(hub);
    }

    /// etcd's issue 20221: a snapshot delivers no events before the start revision.
    @Test
    void aWatcherWithAFutureStartIgnoresASnapshot() {
        storeFixture.put("a", "1");
        var future = watch(all(), 6);
        future.poll(PLENTY);
        var hub = storeFixture.store.watches();
        var leader = new StoreFixture();
        for (String value : List.of("1", "2", "3")) {
            leader.put("a", value);
        }
        leader.apply(new Command.Compact(4));
        storeFixture.store.close();
        leader.store.close();
        leader.store = Store.open(leader.home.open(), hub, StoreOptions.DEFAULT);
        assertThat(future.poll(PLENTY)).isInstanceOf(PollResult.NoEvents.class);
        assertThat(future.isSynced()).as("no progress is told either").isFalse();
        leader.put("a", "5");
        assertThat(future.poll(PLENTY)).isInstanceOf(PollResult.NoEvents.class);
        leader.put("a", "6");
        assertThat(told(future)).containsExactly("put a=6@6");
    }

    @Test
    void manyWatchersAreServedAndRemovedCompletely() {
        var wakings = new AtomicInteger();
        var storeWatchers = new ArrayList<StoreWatcher>();
        var hub = storeFixture.store.watches();
        for (int i = 0; i < 10_000; i++) {
            storeWatchers.add(hub.open(single("hot"), 0, true, true, false, wakings::incrementAndGet));
            storeWatchers.add(hub.open(single("key" + i), 0, true, true, false, wakings::incrementAndGet));
        }
        storeWatchers.forEach(storeWatcher -> storeWatcher.poll(PLENTY));
        for (int i = 0; i < 100; i++) {
            storeFixture.put("hot", "");
            storeFixture.put("key" + i, "");
        }
        assertThat(wakings.get()).isEqualTo(10_100);
        assertThat(told(storeWatchers.getFirst())).hasSize(100);
        assertThat(hub.watcherCount()).isEqualTo(20_000);
        storeWatchers.forEach(StoreWatcher::close);
        storeWatchers.forEach(StoreWatcher::close);
        assertThat(hub.watcherCount()).isZero();
        storeFixture.put("hot", "");
    }

    private StoreWatcher watch(KeyRange range, long startRevision) {
        return storeFixture.store.watches().open(range, startRevision, true, true, false, () -> {});
    }

    private static List<String> told(StoreWatcher storeWatcher) {
        var told = new ArrayList<String>();
        if (storeWatcher.poll(PLENTY) instanceof PollResult.Events(var keyEvents, var _, var _)) {
            for (KeyEvent keyEvent : keyEvents) {
                var pair = keyEvent.pair();
                told.add(
                        keyEvent.isDelete()
                                ? "delete " + pair.key() + "@" + pair.modRevision()
                                : "put " + pair.key() + "=" + pair.value() + "@" + pair.modRevision());
            }
        }
        return told;
    }
}
