package io.althing.feature.kubernetes.service.read;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.read.OpenWatches.Shown;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.concurrent.Background;
import io.althing.platform.read.ChangeCursor;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [ObjectWatch]. If initial events were requested, it first sends the selected objects
/// at one revision. Then it sends the changes after that revision.
final class RangeWatch implements ObjectWatch {
    /// The indexes of an event's old and new object in a batch. An index is -1 if that object does
    /// not exist or is not needed.
    private record Transition(int before, int after, boolean isCreation) {}

    private final OpenWatches watches;
    private final ObjectReader reader;
    private final ObjectSelection selection;
    private final ChangeCursor cursor;
    private final boolean marksInitialEnd;

    // These fields are volatile, because calls of next can run on different threads, although they never overlap.
    private volatile @Nullable Supplier<CompletableFuture<ListPart>> initial;
    private volatile long revision;
    private volatile boolean isExpired;

    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    RangeWatch(
            OpenWatches watches,
            ObjectReader reader,
            ObjectSelection selection,
            long revision,
            boolean hasInitial,
            boolean marksInitialEnd) {
        this.watches = watches;
        this.reader = reader;
        this.selection = selection;
        this.revision = revision;
        this.marksInitialEnd = marksInitialEnd;
        if (hasInitial) {
            initial = () -> CompletableFuture.supplyAsync(
                            () -> reader.part(selection, null, revision, Long.MAX_VALUE), reader.link())
                    .thenCompose(part -> part);
        }
        WatchHub hub = reader.objects().member().store().watches(ObjectState.NUMBER);
        this.cursor = new ChangeCursor(
                hub,
                reader.link().watchExecutor(),
                selection.scope.in(ObjectTables.OBJECTS, null).range(),
                revision + 1);
    }

    @Override
    public CompletableFuture<List<Event>> next() {
        var result = new CompletableFuture<List<Event>>();
        fill(result);
        return ClusterFailures.translated(reader.link(), result);
    }

    /// Reads batches until one has events, and completes the result with them. It uses callbacks,
    /// because composed futures would pile up while a selector filters out every event.
    private void fill(CompletableFuture<List<Event>> result) {
        var part = initial;
        CompletableFuture<List<Event>> batch = part != null
                ? part.get().thenApply(this::initialEvents)
                : cursor.next().thenCompose(this::eventsOf);
        if (isExpired) {
            result.completeExceptionally(tooOld());
            return;
        }
        Background.logFailure(batch.whenComplete((events, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (events.isEmpty()) {
                fill(result);
            } else {
                result.complete(events);
            }
        }));
    }

    private List<Event> initialEvents(ListPart part) {
        var events = new ArrayList<Event>();
        part.items().forEach(each -> events.add(new Event(EventType.ADDED, each)));
        initial = part.next();
        if (part.next() == null && marksInitialEnd) {
            ObjectNode end = bookmark();
            Metadata.of(end).putObject("annotations").put("k8s.io/initial-events-end", "true");
            events.add(new Event(EventType.BOOKMARK, new EncodedObject(end)));
        }
        return events;
    }

    private ObjectNode bookmark() {
        ApiResource type = selection.resource.type();
        ObjectNode object =
                ObjectJson.object().put("apiVersion", type.apiVersion()).put("kind", type.kind());
        Metadata.of(object).put("resourceVersion", Long.toString(revision));
        return object;
    }

    private CompletableFuture<List<Event>> eventsOf(PollResult polled) {
        return switch (polled) {
            case PollResult.Events events -> eventsOf(events.keyEvents());
            case PollResult.Compacted _ -> throw tooOld();
            case PollResult.NoEvents(long reached) -> {
                revision = Math.max(revision, reached);
                yield CompletableFuture.completedFuture(
                        List.of(new Event(EventType.BOOKMARK, new EncodedObject(bookmark()))));
            }
        };
    }

    private CompletableFuture<List<Event>> eventsOf(List<KeyEvent> changes) {
        var wanted = new ArrayList<Shown>();
        var transitions = new ArrayList<Transition>();
        for (KeyEvent change : changes) {
            KeyValue pair = change.pair();
            if (!selection.selectsAll() && !selection.selects(ObjectTables.OBJECTS.keyOf(pair.key()))) {
                continue;
            }
            boolean isCreation = !change.isDelete() && pair.version() == 1;
            boolean needsBefore = change.isDelete() || !isCreation && selection.readsContent();
            int before = needsBefore ? add(wanted, change.previous(), pair.modRevision()) : -1;
            transitions.add(
                    new Transition(before, change.isDelete() ? -1 : add(wanted, pair, pair.modRevision()), isCreation));
        }
        return reader.link()
                .await(watches.serve(reader.objects().codec(), currentResource(), wanted))
                .thenApply(objects -> {
                    revision = changes.getLast().pair().modRevision();
                    var events = new ArrayList<Event>(transitions.size());
                    for (Transition each : transitions) {
                        boolean wasIn =
                                each.before < 0 ? !each.isCreation : selection.selects(objects.get(each.before));
                        if (each.after >= 0 && selection.selects(objects.get(each.after))) {
                            events.add(
                                    new Event(wasIn ? EventType.MODIFIED : EventType.ADDED, objects.get(each.after)));
                        } else if (wasIn && each.before >= 0) {
                            events.add(new Event(EventType.DELETED, objects.get(each.before)));
                        }
                    }
                    return events;
                });
    }

    /// Returns the current resource of the watch. A custom definition may have new defaults or a
    /// new conversion since the watch began.
    private Resource currentResource() {
        ApiResource type = selection.resource.type();
        Resource current = selection.resource.isCustom()
                ? reader.objects().resource(type.group(), type.version(), type.plural())
                : null;
        return current == null ? selection.resource : current;
    }

    private int add(List<Shown> wanted, @Nullable KeyValue pair, long shownRevision) {
        if (pair == null) {
            throw tooOld();
        }
        wanted.add(new Shown(pair, shownRevision));
        return wanted.size() - 1;
    }

    private ApiStatusException tooOld() {
        long oldest = Math.max(revision + 1, reader.objects().member().store().compactedRevision(ObjectState.NUMBER));
        return ApiStatusException.expired("too old resource version: " + revision + " (" + oldest + ")");
    }

    void expire() {
        isExpired = true;
        cursor.fail(tooOld());
    }

    @Override
    public void requestBookmark() {
        cursor.requestProgress();
    }

    @Override
    public void close() {
        watches.ofClients.remove(this);
        cursor.close();
    }
}
