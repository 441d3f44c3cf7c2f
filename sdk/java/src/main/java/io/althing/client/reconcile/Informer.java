package io.althing.client.reconcile;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Rpc;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchListener;
import io.althing.client.watch.Watcher;
import io.althing.client.watch.Watches;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A local cache of a range of keys, decoded into objects and kept up to date by a watch.
/// Thread-safe.
///
/// ```java
/// Informer<Order> orders = althing.informer(Keys.prefix("orders/"), Order::parse);
/// Informer.Index<Order> byCustomer = orders.index(order -> List.of(order.customer()));
/// orders.awaitRevision(althing.kv().put("orders/7", text).await().revision());
/// byCustomer.get("ada");   // has order 7
/// ```
///
/// Each result shows the range at one revision, and is never older than an earlier result. While
/// the cluster cannot be reached, the cache keeps its last state. If the changes that it missed
/// have been compacted, it reloads the range. After the cluster has rejected the informer, or after
/// [#close], all reads throw the [AlthingException] that ended it. The objects are shared and must
/// not be changed.
public final class Informer<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Informer.class.getName());
    private static final int PAGE_KEYS = 1_000;
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Finds objects by something other than their key.
    public interface Index<T> {
        /// Returns the objects that have a term, in the order of their keys.
        NavigableMap<Bytes, T> get(String term);
    }

    /// Is notified after the cache has applied a change. Calls never overlap and are made while the
    /// informer is locked, so they may read the informer but must not block.
    @FunctionalInterface
    public interface Listener<T> {
        /// Called when a key has changed. `previous` or `current` is empty if the key did not exist
        /// at that time or its value could not be decoded.
        void onChange(Bytes key, Optional<T> previous, Optional<T> current);

        /// Called when the informer has been closed or the cluster has rejected it. The default
        /// method logs a rejection as an error.
        default void onEnd(AlthingException cause) {
            if (!(cause instanceof ClientClosedException)) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "an informer has ended and reports no more changes; remove the cause and start a new one",
                        cause);
            }
        }
    }

    private final Rpc rpc;
    private final Kv kv;
    private final Keys keys;
    private final List<Listener<T>> listeners = new CopyOnWriteArrayList<>();

    // This object's monitor guards the fields below.
    @GuardedBy("this")
    private final IndexedCopy<T> copy;

    @GuardedBy("this")
    private long revision;

    @GuardedBy("this")
    private @Nullable Watcher watcher;

    @GuardedBy("this")
    private @Nullable AlthingException end;

    private Informer(Rpc rpc, Keys keys, Function<KeyValue, T> decoder) {
        this.rpc = rpc;
        this.kv = new Kv(rpc);
        this.keys = keys;
        this.copy = new IndexedCopy<>(decoder);
    }

    /// Creates an informer and loads its keys. Applications use
    /// [io.althing.client.Althing#informer] instead.
    public static <T> Informer<T> start(Rpc rpc, Keys keys, Function<KeyValue, T> decoder) {
        Informer<T> informer = new Informer<>(rpc, keys, decoder);
        informer.load();
        return informer;
    }

    /// Returns the cached object of a key, or an empty result if the key does not exist.
    ///
    /// @throws IllegalStateException if the value could not be decoded, so that the caller does not
    ///     mistake the key for deleted
    public synchronized Optional<T> get(Bytes key) {
        requireRunning();
        IndexedCopy.Entry<T> entry = copy.entries().get(key);
        if (entry != null && entry.failure() != null) {
            throw new IllegalStateException(undecodable(key), entry.failure());
        }
        return valueOf(entry);
    }

    /// Returns the cached object of a key, like [#get(Bytes)].
    public Optional<T> get(String key) {
        return get(Bytes.of(key));
    }

    /// Returns all objects by key. Values that could not be decoded are left out, and were logged.
    public synchronized NavigableMap<Bytes, T> all() {
        return objectsOf(copy.entries().keySet());
    }

    /// Adds an index over all current and future objects.
    ///
    /// @param terms returns the search terms under which an object is indexed
    public synchronized Index<T> index(Function<T, Collection<String>> terms) {
        IndexedCopy.Postings<T> postings = copy.addIndex(terms);
        return term -> {
            synchronized (this) {
                return objectsOf(postings.keysOf(term));
            }
        };
    }

    /// Registers a listener. It is first called for every existing key, and then for each change.
    ///
    /// @return an action that unregisters the listener
    public synchronized Runnable listen(Listener<T> listener) {
        requireRunning();
        copy.entries()
                .forEach((key, entry) ->
                        notifyListener(listener, each -> each.onChange(key, Optional.empty(), valueOf(entry))));
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// Returns the revision that the cache currently reflects.
    public synchronized long revision() {
        return revision;
    }

    /// Waits until the cache contains all changes up to a revision, such as that of the caller's
    /// own write. That write may also be to a key outside the range.
    ///
    /// @throws UnavailableException if this takes longer than the client's timeout
    /// @throws CallInterruptedException if this thread is interrupted
    public synchronized void awaitRevision(long wanted) {
        long deadlineNanos = System.nanoTime() + rpc.effectiveTimeout().toNanos();
        long askNanos = System.nanoTime();
        for (requireRunning(); revision < wanted; requireRunning()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new UnavailableException(
                        "the informer is at revision " + revision + ", and did not reach " + wanted + " within "
                                + rpc.effectiveTimeout().toMillis() + " ms: check that the cluster has a leader",
                        null);
            } else if (watcher != null && System.nanoTime() - askNanos >= 0) {
                watcher.requestProgress();
                askNanos = System.nanoTime() + PROGRESS_NANOS;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, PROGRESS_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CallInterruptedException("interrupted while waiting for revision " + wanted, e);
            }
        }
    }

    /// Waits until the copy has every write that completed before this call, of any client. This
    /// costs a read, and fails as [#awaitRevision] does.
    public void catchUp() {
        awaitRevision(newestRevision());
    }

    /// Stops updating the cache. Later reads throw [ClientClosedException].
    @Override
    public void close() {
        end(new ClientClosedException("the informer was closed", null));
    }

    @GuardedBy("this")
    private void requireRunning() {
        if (end != null) {
            throw end;
        }
    }

    private static String undecodable(Bytes key) {
        return "the informer cannot decode or index the value of " + key;
    }

    private static <T> Optional<T> valueOf(IndexedCopy.@Nullable Entry<T> entry) {
        return Optional.ofNullable(entry == null ? null : entry.value());
    }

    @GuardedBy("this")
    private NavigableMap<Bytes, T> objectsOf(Set<Bytes> selected) {
        requireRunning();
        NavigableMap<Bytes, T> objects = new TreeMap<>();
        selected.forEach(key -> valueOf(copy.entries().get(key)).ifPresent(value -> objects.put(key, value)));
        return objects;
    }

    private long newestRevision() {
        return kv.get(Get.key(keys.from().isEmpty() ? Bytes.of("\0") : keys.from())
                        .countOnly())
                .await()
                .revision();
    }

    /// Reads the whole range, applies the differences to the cache, and starts a watch after the
    /// revision of that read.
    private void load() {
        long at = newestRevision();
        List<KeyValue> found = kv.pages(Get.of(keys).atRevision(at), PAGE_KEYS).toList();
        synchronized (this) {
            Map<Bytes, Optional<KeyValue>> changes = new TreeMap<>();
            copy.entries().keySet().forEach(key -> changes.put(key, Optional.empty()));
            for (KeyValue each : found) {
                IndexedCopy.Entry<T> known = copy.entries().get(each.key());
                if (known != null && known.modRevision() == each.modRevision()) {
                    changes.remove(each.key());
                } else {
                    changes.put(each.key(), Optional.of(each));
                }
            }
            apply(changes, at);
            if (end == null) {
                watcher = new Watches(rpc).watch(Watch.of(keys).since(at + 1), new Follower());
            }
        }
    }

    private void reload() {
        try {
            load();
        } catch (UnavailableException | OverloadedException | CompactedException e) {
            synchronized (this) {
                if (end == null) {
                    rpc.after(RELOAD_NANOS, () -> rpc.callbacks().execute(this::reload));
                }
            }
        } catch (AlthingException e) {
            end(e);
        }
    }

    private synchronized void apply(Map<Bytes, Optional<KeyValue>> changes, long reached) {
        if (end != null) {
            return;
        }
        List<Consumer<Listener<T>>> calls = new ArrayList<>();
        changes.forEach((key, stored) -> {
            Optional<T> previous = valueOf(copy.entries().get(key));
            IndexedCopy.Entry<T> entry = stored.map(copy::put).orElse(null);
            if (entry == null) {
                copy.remove(key);
            } else if (entry.failure() != null) {
                LOG.log(System.Logger.Level.WARNING, undecodable(key), entry.failure());
            }
            calls.add(listener -> listener.onChange(key, previous, valueOf(entry)));
        });
        revision = Math.max(revision, reached);
        notifyAll();
        calls.forEach(this::notifyListeners);
    }

    private void notifyListeners(Consumer<Listener<T>> call) {
        for (Listener<T> listener : listeners) {
            notifyListener(listener, call);
        }
    }

    private void notifyListener(Listener<T> listener, Consumer<Listener<T>> call) {
        UserCode.run("a listener of an informer", () -> call.accept(listener));
    }

    private synchronized void end(AlthingException cause) {
        if (end == null) {
            end = cause;
            if (watcher != null) {
                watcher.close();
            }
            notifyAll();
            notifyListeners(listener -> listener.onEnd(cause));
        }
    }

    private final class Follower implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            Map<Bytes, Optional<KeyValue>> changes = new LinkedHashMap<>();
            for (WatchEvent event : events) {
                changes.put(
                        event.key(),
                        event.kind() == WatchEvent.Kind.PUT ? Optional.of(event.entry()) : Optional.empty());
            }
            apply(changes, events.get(events.size() - 1).revision());
        }

        @Override
        public void onProgress(long reached) {
            apply(Map.of(), reached);
        }

        @Override
        public void onEnd(AlthingException failure) {
            if (failure instanceof CompactedException) {
                reload();
            } else {
                end(failure);
            }
        }
    }
}
