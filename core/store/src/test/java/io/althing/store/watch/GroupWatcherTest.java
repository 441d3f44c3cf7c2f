package io.althing.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.SupersededVersion;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupWatcherTest {
    private static final Bytes KEY = Bytes.utf8("a");

    /// A store at revision 5 without history.
    private static final class AtFive implements ChangeHistory {
        @Override
        public long revision() {
            return 5;
        }

        @Override
        public long compactedRevision() {
            return -1;
        }

        @Override
        public Window changes(long fromRevision, long toRevision, Predicate<Bytes> matches, int maxBytes) {
            return new Window(List.of(), toRevision);
        }

        @Override
        public @Nullable KeyValue pair(Bytes key, long modRevision) {
            return null;
        }
    }

    @Test
    void aWatcherThatJoinsDuringAPublicationMissesNothing() {
        var hub = new WatchHub();
        hub.attach(new AtFive());
        var group = new WatchGroup(KeyRange.single(KEY), true, true);
        // The batch with revision 6 is in memory and in this chain; the hub's revision is still 5.
        var six = put(6);
        hub.ring().add(six, Long.MAX_VALUE);
        group.match(0);
        group.append(six, new ArrayList<>());

        for (long start : new long[] {0, 6}) {
            var watcher = new GroupWatcher(hub, group, start, false, () -> {});
            assertThat(watcher.poll(100))
                    .as("from " + start)
                    .isInstanceOfSatisfying(
                            PollResult.Events.class,
                            events -> assertThat(events.keyEvents()).hasSize(1));
            assertThat(watcher.poll(100)).isEqualTo(new PollResult.NoEvents(6));
        }
    }

    @Test
    void theSettledRevisionIsNeverOlderThanAPolledEvent() throws Exception {
        var hub = new WatchHub();
        hub.attach(new AtFive());
        var watcher = hub.open(KeyRange.single(KEY), 0, true, true, false, () -> {});
        var settled = new FutureTask<>(hub::settledRevision);
        var reader = new Thread(settled);

        // The hub takes the last element after it has filled the chains, and before it raises its revision.
        hub.publish(new ArrayList<>(List.of(put(6))) {
            @Override
            public RevisionChanges getLast() {
                assertThat(watcher.poll(100)).isInstanceOf(PollResult.Events.class);
                assertThat(hub.revision()).isEqualTo(5);
                reader.start();
                while (reader.isAlive() && reader.getState() != Thread.State.BLOCKED) {
                    Thread.onSpinWait();
                }
                return super.getLast();
            }
        });

        assertThat(settled.get()).isEqualTo(6);
    }

    @Test
    void aWatcherWithAllEventsIsWokenForTheNext() {
        var hub = new WatchHub();
        hub.attach(new AtFive());
        var calls = new AtomicInteger();
        var storeWatcher = hub.open(KeyRange.single(KEY), 0, true, true, false, calls::incrementAndGet);
        assertThat(storeWatcher.poll(100)).isEqualTo(new PollResult.NoEvents(5));
        for (long revision = 6; revision < 9; revision++) {
            hub.publish(List.of(put(revision)));
            assertThat(calls).hasValue((int) revision - 5);
            assertThat(storeWatcher.poll(100))
                    .isInstanceOfSatisfying(
                            PollResult.Events.class,
                            events -> assertThat(events.isAll()).isTrue());
        }
        hub.publish(List.of(put(9), put(10)));
        assertThat(calls).as("once for both").hasValue(4);
        storeWatcher.close();
        hub.publish(List.of(put(11)));
        assertThat(calls).as("closed").hasValue(4);
    }

    @Test
    void aFullPollIsNotTheLast() {
        var hub = new WatchHub();
        hub.attach(new AtFive());
        var storeWatcher = hub.open(KeyRange.single(KEY), 0, true, true, false, () -> {});
        hub.publish(List.of(put(6), put(7)));
        for (boolean isAll : new boolean[] {false, true}) {
            assertThat(storeWatcher.poll(1))
                    .isInstanceOfSatisfying(
                            PollResult.Events.class,
                            events -> assertThat(events.isAll()).isEqualTo(isAll));
        }
    }

    @Test
    void allHubsTogetherKeepTheirChangesWithinOnePool() {
        MemoryPool pool = new MemoryPools().get(HeapShare.WATCH_HISTORY).limit(200_000, 200_000);
        long ringBytes = 0;
        for (int i = 0; i < 12; i++) {
            var hub = new WatchHub();
            hub.attach(new AtFive());
            hub.leaseFrom(pool);
            hub.open(KeyRange.single(KEY), 0, true, true, false, () -> {});
            for (long revision = 6; revision < 3_000; revision++) {
                hub.publish(List.of(put(revision)));
            }
            assertThat(hub.ring().revisions()).isGreaterThan(1);
            ringBytes += hub.ring().sizeBytes();
        }
        assertThat(pool.heldBytes()).isBetween(ringBytes, 200_000L);
    }

    private static RevisionChanges put(long revision) {
        var pair = new KeyValue(KEY, revision, revision, 1, Bytes.EMPTY, 0);
        return new RevisionChanges(revision, List.of(new KeyChange(false, pair, SupersededVersion.NONE, 0)));
    }
}
