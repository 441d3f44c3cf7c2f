package io.althing.protocol.redis.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.read.ChangeFeed;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Wakes up the clients of this member that are blocked until a list or a sorted set gets an
/// element. Thread-safe.
final class ListWaiters implements ChangeFeed.Listener, AutoCloseable {
    private final ProtocolContext context;
    private final Map<RedisKey, Set<CompletableFuture<Boolean>>> waiters = new ConcurrentHashMap<>();

    /// The feed of list changes, which is opened for the first waiter.
    @GuardedBy("this")
    private @Nullable ChangeFeed feed;

    ListWaiters(ProtocolContext context) {
        this.context = context;
    }

    /// Returns a future that completes with true when this member next applies a push to one of the
    /// lists. To cancel the wait, complete the future yourself.
    synchronized CompletableFuture<Boolean> nextPush(List<RedisKey> lists) {
        var push = new CompletableFuture<Boolean>();
        for (RedisKey list : lists) {
            waiters.computeIfAbsent(list, _ -> ConcurrentHashMap.newKeySet()).add(push);
        }
        if (feed == null) {
            // The tables of list items and of scores are adjacent, so one range covers both.
            StoreView store = context.member().store();
            feed = new ChangeFeed(
                    store.watches(RedisModule.NUMBER),
                    context.watchExecutor(),
                    new KeyRange(
                            RedisTables.ITEMS.all().range().from(),
                            RedisTables.SCORES.all().range().to()),
                    store.revision() + 1,
                    this);
        }
        Background.logFailure(push.thenRun(() -> remove(lists, push)));
        return push;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private synchronized void remove(List<RedisKey> lists, CompletableFuture<Boolean> push) {
        for (RedisKey list : lists) {
            waiters.computeIfPresent(list, (_, all) -> all.remove(push) && all.isEmpty() ? null : all);
        }
    }

    @Override
    public void changed(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            if (!event.isDelete() && !waiters.isEmpty()) {
                Bytes row = event.pair().key();
                RedisKey key = RedisTables.ITEMS.all().range().contains(row)
                        ? RedisTables.ITEMS.keyOf(row).key()
                        : RedisTables.SCORES.keyOf(row).key();
                wake(waiters.getOrDefault(key, Set.of()));
            }
        }
    }

    /// Returns the number of waiting clients.
    long count() {
        return waiters.values().stream().flatMap(Set::stream).distinct().count();
    }

    private static void wake(Set<CompletableFuture<Boolean>> pushes) {
        List.copyOf(pushes).forEach(push -> push.complete(true));
    }

    /// Wakes up all waiters, because a compaction or a snapshot may have skipped pushes. Returns
    /// the revision from which to continue.
    @Override
    public long restart() {
        long revision = context.member().store().revision();
        List.copyOf(waiters.values()).forEach(ListWaiters::wake);
        return revision;
    }

    @Override
    public synchronized void close() {
        if (feed != null) {
            feed.close();
        }
    }
}
