package io.althing.platform.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.waiting.CallbackExecutor;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.WatchHub;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChangeFeedTest {
    private static final KeyRange RANGE = KeyRange.single(Bytes.utf8("a"));

    private final Store store = Store.open(new MemoryDirectory().open());
    private final WatchHub hub = store.watches();
    private final Queue<Runnable> elsewhere = new ArrayDeque<>();
    private final List<List<KeyEvent>> told = new ArrayList<>();
    private Runnable onRestart = () -> {};

    @AfterEach
    void close() {
        store.close();
    }

    private ChangeFeed follow(CallbackExecutor callbackExecutor, long from, Consumer<List<KeyEvent>> each) {
        return new ChangeFeed(hub, callbackExecutor, RANGE, from, new ChangeFeed.Listener() {
            @Override
            public void changed(List<KeyEvent> events) {
                each.accept(events);
            }

            @Override
            public long restart() {
                onRestart.run();
                return store.revision();
            }
        });
    }

    private void put() {
        var put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, 0, false, false, false);
        store.apply(1, store.applied().index() + 1, List.of(put));
        store.publish();
    }

    private void runElsewhere() {
        for (Runnable next = elsewhere.poll(); next != null; next = elsewhere.poll()) {
            next.run();
        }
    }

    @Test
    void shortCallbacksRunOnTheApplyingThread() {
        ChangeFeed feed = follow(CallbackExecutor.inlineOrOn(elsewhere::add), 0, told::add);
        put();
        assertThat(told).hasSize(1);
        put();
        assertThat(told).hasSize(2);
        assertThat(elsewhere).isEmpty();
        feed.close();
        put();
        assertThat(told).hasSize(2);
        assertThat(hub.watcherCount()).isZero();
    }

    @Test
    void longCallbacksRunOnOtherThreads() {
        ChangeFeed feed = follow(CallbackExecutor.on(elsewhere::add), 0, told::add);
        put();
        assertThat(told).isEmpty();
        runElsewhere();
        assertThat(told).hasSize(1);
        feed.close();
    }

    @Test
    void onlyAFewCallbacksPerPublicationRunOnTheApplyingThread() {
        CallbackExecutor callbackExecutor = CallbackExecutor.inlineOrOn(elsewhere::add);
        for (int i = 0; i < 100; i++) {
            follow(callbackExecutor, 0, told::add);
        }
        for (int i = 0; i < 2; i++) {
            told.clear();
            put();
            assertThat(told).hasSizeBetween(1, 10);
            runElsewhere();
            assertThat(told).hasSize(100);
        }
    }

    @Test
    void aWatchThatLagsReadsOnOtherThreads() {
        put();
        ChangeFeed feed = follow(CallbackExecutor.inlineOrOn(elsewhere::add), store.revision(), told::add);
        assertThat(told).isEmpty();
        runElsewhere();
        assertThat(told).hasSize(1);
        put();
        assertThat(told).hasSize(2);
        assertThat(elsewhere).isEmpty();
        feed.close();
    }

    private ChangeFeed followCompactedChanges() {
        long first = store.revision() + 1;
        put();
        put();
        store.apply(1, store.applied().index() + 1, List.of(new Command.Compact(store.revision())));
        store.publish();
        return follow(CallbackExecutor.on(elsewhere::add), first, told::add);
    }

    @Test
    void aFeedThatHasLostChangesContinuesAfterTheStateThatItsListenerHasRead() {
        ChangeFeed feed = followCompactedChanges();
        var restarts = new ArrayList<Long>();
        onRestart = () -> restarts.add(store.revision());
        runElsewhere();
        assertThat(restarts).hasSize(1);
        assertThat(told).isEmpty();

        put();
        runElsewhere();
        assertThat(told).hasSize(1);
        feed.close();
        assertThat(hub.watcherCount()).isZero();
    }

    @Test
    void aListenerCanCloseItsFeedInsteadOfRestarting() {
        onRestart = followCompactedChanges()::close;
        runElsewhere();
        put();
        runElsewhere();
        assertThat(told).isEmpty();
        assertThat(hub.watcherCount()).isZero();
    }

    @Test
    void anExceptionDoesNotStopTheApplyingThread() {
        follow(CallbackExecutor.inlineOrOn(elsewhere::add), 0, _ -> {
            throw new IllegalStateException("a bug");
        });
        put();
        assertThat(elsewhere).hasSize(1);
        assertThatThrownBy(this::runElsewhere).hasMessage("a bug");
    }
}
