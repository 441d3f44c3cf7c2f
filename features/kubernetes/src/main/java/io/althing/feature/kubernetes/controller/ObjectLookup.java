package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.object.ObjectTags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds objects by their key and by their [ObjectTags]. The objects are in their stored versions,
/// have no `managedFields`, and must not be modified.
///
/// There is no snapshot: each read sees a state that is at least as new as that of the read before
/// it. The streams are lazy and load one object at a time. So if two numbers must agree, such as
/// the active and the finished pods of a Job, count both in one pass.
public interface ObjectLookup {
    /// Reports that a reconcile needs more objects at once than [#gather] allows.
    final class TooManyObjectsException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public TooManyObjectsException(String message) {
            super(message);
        }
    }

    /// Returns an object, or null if it does not exist.
    @Nullable
    ObjectNode get(ObjectKey key);

    /// Returns the keys of a kind, in order.
    ///
    /// @param namespace the namespace to search; null for all
    Stream<ObjectKey> keys(ApiResource type, @Nullable String namespace);

    /// Returns the keys of the objects that have a tag, in order.
    ///
    /// @param namespace the namespace to search; null for all
    Stream<ObjectKey> tagged(ApiResource type, @Nullable String namespace, String tag);

    /// Returns the keys of the objects with a tag that begins with a prefix, ordered by that tag.
    Stream<ObjectKey> taggedWithPrefix(ApiResource type, String prefix);

    /// Counts the objects in a namespace that have a tag, without reading them.
    int countTagged(ApiResource type, String namespace, String tag);

    /// Returns how much memory the objects that one reconcile holds at once may take.
    long gatherBytesMax();

    /// Returns the objects for some keys, and skips those that no longer exist.
    default Stream<ObjectNode> load(Stream<ObjectKey> keys) {
        return keys.mapMulti((key, found) -> {
            if (get(key) instanceof ObjectNode object) {
                found.accept(object);
            }
        });
    }

    /// Collects objects in a new list.
    ///
    /// @throws TooManyObjectsException if they take more than [#gatherBytesMax]
    default List<ObjectNode> gather(Stream<ObjectNode> objects) {
        List<ObjectNode> all = new ArrayList<>();
        long bytes = 0;
        for (Iterator<ObjectNode> each = objects.iterator(); each.hasNext(); ) {
            all.add(each.next());
            bytes += ObjectMemory.of(all.getLast());
            if (bytes > gatherBytesMax()) {
                throw new TooManyObjectsException("the object is not reconciled, because its "
                        + all.getLast().path("kind").asText() + "s take more than " + (gatherBytesMax() >> 20)
                        + " MiB of memory: delete some, or give the members more heap");
            }
        }
        return all;
    }

    /// Returns the pods, ReplicaSets, Jobs or EndpointSlices in the owner's namespace that name it
    /// as their controller.
    default Stream<ObjectNode> controlledBy(JsonNode owner, ApiResource type) {
        String uid = Metadata.uid(owner);
        return load(tagged(type, Metadata.namespace(owner), ObjectTags.controller(uid)))
                .filter(each -> Owners.controllerOf(each).path("uid").asText().equals(uid));
    }

    /// Returns the pods or ReplicaSets in a namespace that have no controlling owner.
    default Stream<ObjectNode> withoutController(ApiResource type, String namespace) {
        return load(tagged(type, namespace, ObjectTags.controller("")))
                .filter(each -> Owners.controllerOf(each).isMissingNode());
    }

    /// Returns the pods in a namespace that have all of some labels. It reads only the pods that
    /// have the rarest of these labels.
    ///
    /// @param labels at least one label
    default Stream<ObjectNode> podsWithLabels(String namespace, JsonNode labels) {
        String rarest = labels.properties().stream()
                .map(each -> ObjectTags.label(each.getKey(), each.getValue().asText()))
                .min(Comparator.comparingInt(tag -> countTagged(PODS, namespace, tag)))
                .orElseThrow();
        return load(Stream.concat(tagged(PODS, namespace, rarest), tagged(PODS, namespace, ObjectTags.MANY_LABELS)))
                .filter(LabelSelector.ofLabels(labels)::selects);
    }

    /// Returns the Services, ReplicaSets or Deployments whose selector may match an object. The
    /// caller must check each selector.
    default Stream<ObjectNode> maySelect(ApiResource type, JsonNode object) {
        String namespace = Metadata.namespace(object);
        JsonNode labels = object.at("/metadata/labels");
        // ReplicationControllers are stored without a tag for their selector.
        if (labels.size() > ObjectTags.LABELS_MAX || type.equals(ApiResource.REPLICATION_CONTROLLERS)) {
            return load(keys(type, namespace));
        }
        Stream<String> tags = labels.properties().stream()
                .map(each -> ObjectTags.selects(each.getKey(), each.getValue().asText()));
        return load(
                Stream.concat(tags, Stream.of(ObjectTags.ANY_SELECTOR)).flatMap(tag -> tagged(type, namespace, tag)));
    }
}
