package io.althing.feature.kubernetes.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.ToLongFunction;

/// The amounts that a quota holds for writes that may still be stored. They are kept in an annotation
/// of the quota, and are part of its `status.used`.
///
/// @param byObject for `GROUP/PLURAL/NAME`, an object with the fields `revision`, `time` and `amounts`
record QuotaReservations(ObjectNode byObject) {
    /// A write that has not been stored by then has failed, because requests time out sooner.
    static final Duration LIFE = Duration.ofSeconds(30);

    private static final String ANNOTATION = "althing.io/reserved";

    /// Returns the reservations of a quota that are still needed. A write is conditional on the
    /// revision of its object. So once that revision has changed, the write is stored or has failed.
    ///
    /// @param revisions returns the revision of an object, or 0 if it does not exist
    static QuotaReservations pending(JsonNode quota, ToLongFunction<ObjectKey> revisions, long nowMillis) {
        ObjectNode pending = ObjectJson.object();
        stored(quota).forEachEntry((path, entry) -> {
            String[] parts = path.split("/", 3);
            if (parts.length == 3
                    && Math.abs(nowMillis - entry.path("time").asLong()) < LIFE.toMillis()
                    && entry.path("revision").asLong()
                            == revisions.applyAsLong(
                                    new ObjectKey(parts[0], parts[1], Metadata.namespace(quota), parts[2]))) {
                pending.set(path, entry);
            }
        });
        return new QuotaReservations(pending);
    }

    private static JsonNode stored(JsonNode quota) {
        String text = Metadata.annotation(quota, ANNOTATION);
        try {
            return text.isEmpty() ? ObjectJson.object() : ObjectJson.parseObject(text.getBytes(StandardCharsets.UTF_8));
        } catch (ApiStatusException _) {
            // A user has changed the annotation. The controller counts the stored objects again.
            return ObjectJson.object();
        }
    }

    private static String pathOf(ObjectKey key) {
        return key.group() + "/" + key.plural() + "/" + key.name();
    }

    /// Returns the amount that an earlier attempt of the same write has reserved.
    long amountOf(ObjectKey key, String name) {
        return Math.max(0, byObject.path(pathOf(key)).path("amounts").path(name).asLong());
    }

    long total(String name) {
        return ObjectJson.stream(byObject)
                .mapToLong(each -> Math.max(0, each.path("amounts").path(name).asLong()))
                .reduce(0, ObjectUsage::sum);
    }

    /// Adds the reservation of a write. Of two writes to one object only one can be stored, so the
    /// larger amounts cover both.
    void add(ObjectKey key, long revision, Map<String, Long> amounts, long nowMillis) {
        ObjectNode entry = byObject.withObjectProperty(pathOf(key))
                .put("revision", revision)
                .put("time", nowMillis);
        amounts.forEach((name, amount) ->
                entry.withObjectProperty("amounts").put(name, Math.max(amount, amountOf(key, name))));
    }

    void writeTo(ObjectNode quota) {
        if (!byObject.isEmpty()) {
            Metadata.of(quota).withObjectProperty("annotations").put(ANNOTATION, byObject.toString());
        } else if (quota.at("/metadata/annotations") instanceof ObjectNode annotations
                && annotations.without(ANNOTATION).isEmpty()) {
            Metadata.of(quota).remove("annotations");
        }
    }
}
