package io.althing.feature.kubernetes.service.read;

import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Tracks the watches of one member, and caches the objects of recent events. The first watch that
/// receives an event decodes its object, and the other watches share the result. Thread-safe.
public final class OpenWatches {
    private static final int RECENT_MAX = 1 << 11;

    /// A stored version of an object that an event needs.
    ///
    /// @param revision the revision of the event, which is shown as the object's `resourceVersion`
    record Shown(KeyValue pair, long revision) {
        int slot() {
            return (int) (2 * revision + (pair.modRevision() == revision ? 0 : 1)) & RECENT_MAX - 1;
        }
    }

    /// An entry of the cache.
    ///
    /// @param object a weak reference, so that the object stays in memory only while a watch is
    ///     about to send it
    private record Recent(Resource resource, Bytes key, long revision, WeakReference<EncodedObject> object) {}

    final Set<RangeWatch> ofClients = ConcurrentHashMap.newKeySet();
    private final AtomicReferenceArray<@Nullable Recent> recent = new AtomicReferenceArray<>(RECENT_MAX);

    /// Opens a watch. Call it on the executor of the reader's link.
    public CompletableFuture<ObjectWatch> open(
            ObjectReader reader, ApiResource type, String namespace, ListOptions options) {
        ListRules.checkWatch(options);
        long from = ListRules.revision(options);
        boolean isInitial = Objects.requireNonNullElse(options.sendInitialEvents(), from == 0);
        CompletableFuture<Long> start =
                isInitial || from == 0 ? reader.notOlderThan(options) : CompletableFuture.completedFuture(from);
        return start.thenApply(revision -> {
            var selection = new ObjectSelection(reader.objects().require(type), namespace, options);
            var watch =
                    new RangeWatch(this, reader, selection, revision, isInitial, options.sendInitialEvents() != null);
            if (reader.link().isClient()) {
                ofClients.add(watch);
            }
            return watch;
        });
    }

    /// Returns the number of open watches of clients. Watches of controllers are not counted.
    public int count() {
        return ofClients.size();
    }

    /// Ends all watches of clients as a compaction would, and returns how many there were.
    public int expireAll() {
        List<RangeWatch> all = List.copyOf(ofClients);
        all.forEach(RangeWatch::expire);
        return all.size();
    }

    /// Converts stored versions of objects into the encoded objects that watch events carry, in the
    /// order of `wanted`. Many watches need the same recent versions, so the results are cached.
    CompletionStage<List<EncodedObject>> serve(ObjectCodec codec, Resource resource, List<Shown> wanted) {
        var objects = new EncodedObject[wanted.size()];
        var missing = new ArrayList<Integer>();
        for (int i = 0; i < objects.length; i++) {
            Shown each = wanted.get(i);
            Recent known = recent.get(each.slot());
            boolean isSame = known != null
                    && known.revision == each.revision
                    && known.resource.equals(resource)
                    && known.key.equals(each.pair.key());
            if (known != null && isSame && known.object.get() instanceof EncodedObject object) {
                objects[i] = object;
            } else {
                missing.add(i);
            }
        }
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(Arrays.asList(objects));
        }
        List<ObjectVersion> versions =
                missing.stream().map(i -> ObjectVersion.of(wanted.get(i).pair)).toList();
        return codec.serve(
                        resource,
                        versions,
                        missing.stream().map(i -> wanted.get(i).revision).toList())
                .thenApply(served -> {
                    for (int i = 0; i < served.size(); i++) {
                        Shown each = wanted.get(missing.get(i));
                        objects[missing.get(i)] = served.get(i);
                        recent.set(
                                each.slot(),
                                new Recent(
                                        resource, each.pair.key(), each.revision, new WeakReference<>(served.get(i))));
                    }
                    return Arrays.asList(objects);
                });
    }
}
