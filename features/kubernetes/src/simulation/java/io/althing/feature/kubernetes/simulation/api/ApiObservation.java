package io.althing.feature.kubernetes.simulation.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A result that a simulated client has observed. The objects are ConfigMaps, named
/// `NAMESPACE/NAME`.
sealed interface ApiObservation {
    /// The range of revisions within which a request must have taken effect.
    ///
    /// @param floor a revision that was committed before the request
    /// @param ceiling the newest revision when the response arrived
    record Period(long floor, long ceiling) {}

    enum Verb {
        CREATE,
        UPDATE,
        PATCH,
        DELETE
    }

    /// A write that a client has sent.
    ///
    /// @param token a unique value that this write puts into the data, and that no earlier version
    ///     contains
    /// @param ifRevision the `resourceVersion` that an update or a deletion requires; 0 for none
    record Write(Verb verb, String name, String token, long ifRevision) {}

    record Accepted(Write write, ObjectNode result, Period period) implements ApiObservation {}

    record Refused(Write write, int code, Period period) implements ApiObservation {}

    /// The result of a get.
    ///
    /// @param result the object; null if it was not found
    record Got(String name, @Nullable ObjectNode result, Period period) implements ApiObservation {}

    /// The result of a list, with the items of all its pages.
    record Listed(String selector, long revision, List<ObjectNode> items, Period period) implements ApiObservation {}

    /// The events that a watch has delivered after the revision `from`, up to the revision
    /// `through` of its last event or bookmark.
    record Watched(String selector, long from, long through, List<String> events) implements ApiObservation {}

    static String nameOf(ObjectNode object) {
        return Metadata.namespace(object) + "/" + Metadata.name(object);
    }

    static String eventOf(ObjectWatch.EventType type, ObjectNode object, long revision) {
        return type + " " + nameOf(object) + " at " + revision + " " + object.path("data");
    }
}
