package io.althing.feature.kubernetes.simulation.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client has seen. Objects are ConfigMaps, named `NAMESPACE/NAME`.
sealed interface ApiObservation {
    /// @param floor a revision that was committed before the request
    /// @param ceiling the newest revision when the response arrived
    record Period(long floor, long ceiling) {}

    enum Verb {
        CREATE,
        UPDATE,
        PATCH,
        DELETE
    }

    /// @param token is in the data of the version that this write makes, and in no earlier one
    /// @param ifRevision the `resourceVersion` of an update or a deletion
    record Write(Verb verb, String name, String token, long ifRevision) {}

    record Accepted(Write write, ObjectNode result, Period period) implements ApiObservation {}

    record Refused(Write write, int code, Period period) implements ApiObservation {}

    /// @param result null if it was not found
    record Got(String name, @Nullable ObjectNode result, Period period) implements ApiObservation {}

    /// All pages of a list.
    record Listed(String selector, long revision, List<ObjectNode> items, Period period) implements ApiObservation {}

    /// The events of a watch after one revision, up to that of its last event or bookmark.
    record Watched(String selector, long from, long through, List<String> events) implements ApiObservation {}

    static String nameOf(ObjectNode object) {
        return Metadata.namespace(object) + "/" + Metadata.name(object);
    }

    static String eventOf(ObjectWatch.EventType type, ObjectNode object, long revision) {
        return type + " " + nameOf(object) + " at " + revision + " " + object.path("data");
    }
}
