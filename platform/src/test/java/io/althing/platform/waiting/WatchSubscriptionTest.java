package io.althing.platform.waiting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchSubscriptionTest {
    private static final KeyRange RANGE = KeyRange.single(Bytes.utf8("a"));

    private final Store store = Store.open(new MemoryDirectory().open());
    private final WatchHub hub = store.watches();
    private final Queue<Runnable> elsewhere = new ArrayDeque<>();
    private final List<PollResult> told = new ArrayList<>();

    @AfterEach
    void close() {
        store.close();
    }

    private WatchSubscription follow(CallbackExecutor callbackExecutor, long from, Consumer<PollResult> each) {
        return new WatchSubscription(hub, callbackExecutor, RANGE, from, each);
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
        WatchSubscription watchSubscription = follow(CallbackExecutor.inlineOrOn(elsewhere::add), 0, told::add);
        put();
        assertThat(told).hasSize(1);
        put();
        assertThat(told).hasSize(2);
        assertThat(elsewhere).isEmpty();
        watchSubscription.close();
        put();
        assertThat(told).hasSize(2);
        assertThat(hub.watcherCount()).isZero();
    }

    @Test
    void longCallbacksRunOnOtherThreads() {
        WatchSubscription watchSubscription = follow(CallbackExecutor.on(elsewhere::add), 0, told::add);
        put();
        assertThat(told).isEmpty();
        runElsewhere();
        assertThat(told).hasSize(1);
        watchSubscription.close();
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
        WatchSubscription watchSubscription =
                follow(CallbackExecutor.inlineOrOn(elsewhere::add), store.revision(), told::add);
        assertThat(told).isEmpty();
        runElsewhere();
        assertThat(told).hasSize(1);
        put();
        assertThat(told).hasSize(2);
        assertThat(elsewhere).isEmpty();
        watchSubscription.close();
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
