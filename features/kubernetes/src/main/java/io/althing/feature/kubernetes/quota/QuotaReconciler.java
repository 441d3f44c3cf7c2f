package io.althing.feature.kubernetes.quota;

import static io.althing.feature.kubernetes.object.ApiResource.RESOURCE_QUOTAS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.admission.UnenforcedRules;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts what the objects of a namespace use, and writes it to the status of each ResourceQuota. This
/// frees the amounts of deleted objects, and the reservations of writes that have failed.
public final class QuotaReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            ReconcilerSpec.pausable("resourcequota", List.of(RESOURCE_QUOTAS), QuotaReconciler::new);

    /// A quota rests for a millisecond for this many objects that it has read.
    private static final int OBJECTS_PER_MILLI = 2;

    private final ReconcilerContext context;

    private QuotaReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(RESOURCE_QUOTAS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        boolean mayChangeUsage =
                old == null || current == null || ObjectUsage.MEASURED.stream().anyMatch(type -> type.isKindOf(key));
        if (mayChangeUsage && !key.namespace().isEmpty()) {
            context.enqueueAll(context.stored().keys(RESOURCE_QUOTAS, key.namespace()));
        } else if (RESOURCE_QUOTAS.isKindOf(key)) {
            context.enqueue(key);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode quota = context.stored().get(key);
        if (quota == null || UnenforcedRules.isOnlyStored(quota)) {
            return completedFuture(null);
        }
        long nowMillis = context.nowMillis();
        // Read the reservations before the objects. A write that is stored in between then counts twice
        // until the next reconcile. In the other order it would not count at all.
        QuotaReservations reservations = QuotaReservations.pending(quota, this::revisionOf, nowMillis);
        var plan = new WritePlan();
        if (!reservations.byObject().isEmpty()) {
            plan.againAt(nowMillis + QuotaReservations.LIFE.toMillis() / 3);
        }
        ObjectNode next = quota.deepCopy();
        ObjectNode status = next.putObject("status");
        JsonNode hard = quota.at("/spec/hard");
        if (!hard.isEmpty()) {
            status.set("hard", hard);
        }
        count(quota, plan)
                .forEach((name, amount) -> status.withObjectProperty("used")
                        .put(
                                name,
                                ObjectUsage.text(
                                        name, ObjectUsage.sum(amount, reservations.total(name)), hard.path(name))));
        reservations.writeTo(next);
        // One write changes both the status and the annotation.
        return context.run(key, quota, next.equals(quota) ? plan : plan.update(RESOURCE_QUOTAS, next, "status"));
    }

    private long revisionOf(ObjectKey key) {
        return context.stored().metadata(key) instanceof ObjectNode object ? Metadata.revision(object) : 0;
    }

    /// Returns the amounts of the stored objects, for each name in the quota that a served kind has.
    private Map<String, Long> count(ObjectNode quota, WritePlan plan) {
        Map<String, Long> sums = new TreeMap<>();
        List<ApiResource> types = context.api().resources().stream()
                .map(Resource::storedType)
                .filter(ApiResource::isNamespaced)
                .distinct()
                .toList();
        long nowMillis = context.nowMillis();
        long read = 0;
        for (ApiResource type : types) {
            List<String> names = quota.at("/spec/hard")
                    .propertyStream()
                    .map(Map.Entry::getKey)
                    .filter(name -> ObjectUsage.concerns(name, type))
                    .toList();
            if (names.isEmpty()) {
                continue;
            }
            names.forEach(name -> sums.putIfAbsent(name, 0L));
            Stream<ObjectKey> keys = context.stored().keys(type, Metadata.namespace(quota));
            Stream<ObjectNode> objects = ObjectUsage.MEASURED.contains(type)
                    ? context.stored().load(keys)
                    : keys.map(_ -> ObjectJson.object());
            for (Iterator<ObjectNode> each = objects.iterator(); each.hasNext(); read++) {
                ObjectNode object = each.next();
                Map<String, Long> usage = ObjectUsage.of(quota, type, object, nowMillis);
                names.forEach(name -> sums.merge(name, usage.getOrDefault(name, 0L), ObjectUsage::sum));
                if (ObjectUsage.givenUpMillis(object) > nowMillis) {
                    plan.againAt(ObjectUsage.givenUpMillis(object));
                }
            }
        }
        context.rest(RESOURCE_QUOTAS.keyOf(quota), read / OBJECTS_PER_MILLI);
        return sums;
    }
}
