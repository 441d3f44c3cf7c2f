package io.althing.protocol.kubernetes.coordination;

import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.Subscription;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import io.etcd.jetcd.api.Event;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Watches locks or elections. It records only which locks have changed, and sends their latest
/// state. So a client that is slower than a busy lock misses the holders in between.
final class LockWatch implements ObjectWatch, ChangeFeed.Listener {
    @Limit(
            of = "changed locks that a watch of kubectl has not received",
            per = Limit.Per.CONNECTION,
            beyond = "status 410, and the client lists again")
    private static final int CHANGED_MAX = 10_000;

    private static final int BATCH_MAX = 200;

    /// A changed lock that has not been sent yet.
    ///
    /// @param existed whether the client already knows the lock, which makes the event `MODIFIED`
    ///     instead of `ADDED`
    private record Pending(ResourceId id, long revision, boolean existed) {}

    private final LockObjects objects;
    private final Executor threads;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Subscription subscription;
    private volatile @Nullable RuntimeException failure;
    private volatile boolean isBookmarkDue;

    // The changes that have not been sent yet, the oldest first.
    @GuardedBy("this")
    private final SequencedMap<ResourceId, Pending> changes = new LinkedHashMap<>();

    @GuardedBy("this")
    private long seenRevision;

    // These fields need no lock, because calls of next never overlap.
    private @Nullable ListPart initial;
    private final boolean marksEndOfInitial;

    /// @param initial the objects to send first; the changes after its revision follow
    LockWatch(LockObjects objects, Executor threads, ListPart initial, boolean marksEndOfInitial) {
        this.objects = objects;
        this.threads = threads;
        this.initial = initial;
        this.marksEndOfInitial = marksEndOfInitial;
        this.seenRevision = initial.revision();
        var range =
                new KeyRange(RESOURCES.all().range().from(), HOLDS.all().range().to());
        this.subscription = objects.access.follow(
                objects.caller,
                objects.access.unchangedRights(objects.caller),
                range,
                initial.revision() + 1,
                this,
                this::fail);
    }

    @Override
    public synchronized void changed(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            Bytes key = event.pair().key();
            ResourceId id =
                    RESOURCES.has(key) ? RESOURCES.keyOf(key) : HOLDS.keyOf(key).resource();
            seenRevision = event.pair().modRevision();
            if (failure == null && objects.isVisible(id)) {
                Pending earlier = changes.remove(id);
                boolean isCreation = RESOURCES.has(key) && event.pair().createRevision() == seenRevision;
                boolean existed = earlier == null
                        ? !isCreation
                        : earlier.existed() && !(isCreation && earlier.revision() == seenRevision);
                changes.put(id, new Pending(id, seenRevision, existed));
                wakeUps.release(wakeUps.availablePermits() == 0 ? 1 : 0);
            }
        }
        if (changes.size() > CHANGED_MAX) {
            restart();
        }
    }

    @Override
    public long restart() {
        fail(ApiStatusException.expired(
                "too old resource version: list the " + objects.kind.type().plural() + " again"));
        return objects.access.readNow(KeyspaceView::revision);
    }

    private void fail(RuntimeException cause) {
        failure = cause;
        wakeUps.release();
    }

    @Override
    public CompletableFuture<List<Event>> next() {
        return CompletableFuture.supplyAsync(
                () -> {
                    while (true) {
                        if (failure instanceof RuntimeException known) {
                            throw known;
                        }
                        boolean isInitial = initial != null;
                        List<Event> events = initial instanceof ListPart part ? initialEvents(part) : laterEvents();
                        if (!events.isEmpty()) {
                            return events;
                        } else if (!isInitial && !hasChanges()) {
                            wakeUps.acquireUninterruptibly();
                        }
                    }
                },
                threads);
    }

    private synchronized boolean hasChanges() {
        return !changes.isEmpty();
    }

    private List<Event> initialEvents(ListPart part) {
        List<Event> events = new ArrayList<>();
        part.items().forEach(item -> events.add(new Event(EventType.ADDED, item)));
        var next = part.next();
        initial = next == null ? null : next.get().join();
        if (next == null && marksEndOfInitial) {
            events.add(bookmark(part.revision(), true));
        }
        return events;
    }

    private List<Event> laterEvents() {
        List<Pending> batch = new ArrayList<>();
        synchronized (this) {
            if (changes.isEmpty() && isBookmarkDue) {
                isBookmarkDue = false;
                return List.of(bookmark(seenRevision, false));
            }
            while (!changes.isEmpty() && batch.size() < BATCH_MAX) {
                batch.add(changes.pollFirstEntry().getValue());
            }
        }
        return batch.isEmpty()
                ? List.of()
                : objects.access
                        .read(
                                objects.caller,
                                ReadPermission.ANY_USER,
                                Consistency.SERIALIZABLE,
                                keys -> batch.stream()
                                        .map(change -> event(keys, change))
                                        .toList())
                        .join();
    }

    private Event event(KeyspaceView keys, Pending change) {
        var row = RESOURCES.row(keys, change.id());
        return row == null
                ? new Event(
                        EventType.DELETED,
                        new EncodedObject(objects.kind.bare(change.id().name(), change.revision())))
                : new Event(
                        change.existed() ? EventType.MODIFIED : EventType.ADDED,
                        objects.describe(keys, row, change.revision()));
    }

    private Event bookmark(long revision, boolean endsInitial) {
        ObjectNode object = objects.kind.type().newObject("", "");
        ObjectNode metadata = object.putObject("metadata").put("resourceVersion", Long.toString(revision));
        if (endsInitial) {
            metadata.putObject("annotations").put("k8s.io/initial-events-end", "true");
        }
        return new Event(EventType.BOOKMARK, new EncodedObject(object));
    }

    @Override
    public void requestBookmark() {
        isBookmarkDue = true;
        wakeUps.release();
    }

    @Override
    public void close() {
        subscription.close();
        fail(new CancellationException());
    }
}
