package io.althing.feature.kubernetes.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.admission.UnenforcedRules;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.PodResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What one write adds to the ResourceQuotas of its namespace.
///
/// @param type the stored type of the object
/// @param old the object before the write; null for a creation
public record QuotaCharge(ApiResource type, @Nullable ObjectNode old, ObjectNode object, long nowMillis) {
    /// Returns the quotas that this write must reserve amounts in.
    ///
    /// @throws ApiStatusException 403 if a pod lacks a request or a limit that a quota needs
    public List<String> quotas(LocalObjects objects) {
        if (!type.isNamespaced() || (old != null && !ObjectUsage.MEASURED.contains(type))) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        objects.scan(ApiResource.RESOURCE_QUOTAS, Metadata.namespace(object))
                .filter(quota -> !UnenforcedRules.isOnlyStored(quota))
                .forEach(quota -> {
                    if (old == null && type.equals(ApiResource.PODS) && QuotaScopes.include(quota, type, object)) {
                        quota.at("/spec/hard").fieldNames().forEachRemaining(name -> requireAmount(quota, name));
                    }
                    if (!growth(quota).isEmpty()) {
                        names.add(Metadata.name(quota));
                    }
                });
        return names;
    }

    /// A container without a request or a limit would otherwise escape the quota.
    private void requireAmount(JsonNode quota, String name) {
        if (name.matches("((requests|limits)\\.)?(cpu|memory)")) {
            String pointer = "/resources/" + (name.contains(".") ? name.replace('.', '/') : "requests/" + name);
            String lacking = PodResources.containers(object.path("spec"))
                    .filter(each -> each.at(pointer).isMissingNode())
                    .map(each -> each.path("name").asText())
                    .collect(Collectors.joining(","));
            if (!lacking.isEmpty()) {
                throw forbidden(
                        "failed quota: " + Metadata.name(quota) + ": must specify " + name + " for: " + lacking);
            }
        }
    }

    private Map<String, Long> growth(JsonNode quota) {
        Map<String, Long> growth = ObjectUsage.of(quota, type, object, nowMillis);
        if (old != null) {
            ObjectUsage.of(quota, type, old, nowMillis)
                    .forEach((name, amount) -> growth.merge(name, -amount, Long::sum));
        }
        growth.entrySet()
                .removeIf(
                        each -> each.getValue() <= 0 || !quota.at("/spec/hard").has(each.getKey()));
        return growth;
    }

    /// Returns a copy of a quota with the reservation of this write.
    ///
    /// @param revisions returns the revision of an object, or 0 if it does not exist
    /// @throws ApiStatusException 403 if the write would exceed the quota
    public ObjectNode reserveIn(ObjectNode quota, LocalObjects objects, ToLongFunction<ObjectKey> revisions) {
        QuotaReservations reservations = QuotaReservations.pending(quota, revisions, nowMillis);
        ObjectNode charged = quota.deepCopy();
        ObjectKey key = type.keyOf(object);
        Map<String, Long> growth = growth(quota);
        growth.forEach((name, amount) -> {
            JsonNode limit = quota.at("/spec/hard").path(name);
            JsonNode counted = quota.at("/status/used").path(name);
            // The controller may not have seen a new quota yet.
            long used = counted.isMissingNode()
                    ? ObjectUsage.sum(reservations.total(name), storedAmount(quota, name, objects))
                    : ObjectUsage.amount(name, counted);
            long after = ObjectUsage.sum(used, Math.max(0, amount - reservations.amountOf(key, name)));
            if (after > ObjectUsage.amount(name, limit)) {
                throw forbidden("exceeded quota: %1$s, requested: %2$s=%3$s, used: %2$s=%4$s, limited: %2$s=%5$s"
                        .formatted(
                                Metadata.name(quota),
                                name,
                                ObjectUsage.text(name, amount, limit),
                                ObjectUsage.text(name, used, limit),
                                limit.asText()));
            }
            charged.withObjectProperty("status")
                    .withObjectProperty("used")
                    .put(name, ObjectUsage.text(name, after, limit));
        });
        reservations.add(key, old == null ? 0 : Metadata.revision(old), growth, nowMillis);
        reservations.writeTo(charged);
        return charged;
    }

    private long storedAmount(JsonNode quota, String name, LocalObjects objects) {
        return objects.scan(type, Metadata.namespace(quota))
                .mapToLong(each -> ObjectUsage.of(quota, type, each, nowMillis).getOrDefault(name, 0L))
                .reduce(0, ObjectUsage::sum);
    }

    private ApiStatusException forbidden(String reason) {
        return ApiStatusException.forbidden(type, Metadata.name(object), reason);
    }
}
