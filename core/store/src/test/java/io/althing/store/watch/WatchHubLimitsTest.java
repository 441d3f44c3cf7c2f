package io.althing.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchHubLimitsTest {
    private final Store store = Store.open(new MemoryDirectory().open());
    private long index;

    private void put(String key, int bytes) {
        var put = new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]), 0, false, false, false);
        store.apply(1, ++index, List.of(put));
        store.publish();
    }

    private StoreWatcher open(KeyRange range) {
        return store.watches().open(range, 0, true, true, false, () -> {});
    }

    private static int drain(StoreWatcher watcher) {
        int count = 0;
        while (watcher.poll(1) instanceof PollResult.Events events) {
            count += events.keyEvents().size();
        }
        return count;
    }

    @Test
    void rangesBeyondTheLimitOfOneKeyAreCancelledButNoPrefix() {
        var wide = new ArrayList<StoreWatcher>();
        for (int i = 0; i < WatchHub.OVERLAPPING_MAX + 9; i++) {
            wide.add(open(new KeyRange(Bytes.utf8("a" + i), null)));
        }
        var prefix = open(KeyRange.prefix(Bytes.utf8("m/")));
        put("m/1", 0);
        put("m/2", 0);
        assertThat(drain(prefix)).isEqualTo(2);
        assertThat(wide)
                .filteredOn(StoreWatcher::isDisplaced)
                .hasSize(10)
                .allMatch(each -> each.poll(1) instanceof PollResult.Compacted);
        assertThat(wide).filteredOn(each -> !each.isDisplaced()).allMatch(each -> drain(each) == 2);
        wide.forEach(StoreWatcher::close);
        assertThat(store.watches().watcherCount()).isEqualTo(1);
    }

    @Test
    void slowWatchersTogetherHoldFewChangesAndMissNone() {
        int megabytes = (int) (WatchHub.RELEASE_EVERY_BYTES >> 20);
        var slow = new ArrayList<StoreWatcher>();
        for (int i = 0; i < 3 * megabytes; i++) {
            slow.add(open(KeyRange.single(Bytes.utf8("k" + i))));
            put("k" + i, 1 << 20);
        }
        assertThat(store.watches().pendingEvents()).isLessThanOrEqualTo(2L * megabytes);
        assertThat(slow).allMatch(each -> drain(each) == 1);
    }
}
