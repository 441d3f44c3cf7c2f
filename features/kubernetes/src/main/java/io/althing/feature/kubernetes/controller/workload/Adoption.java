package io.althing.feature.kubernetes.controller.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adopts and releases objects, so that a controller such as a ReplicaSet owns the objects that its
/// selector matches.
final class Adoption {
    private static final int CHANGES_MAX = 100;

    private Adoption() {}

    /// Returns the writes that adopt the matching objects without a controller, and that release
    /// the owned objects which no longer match.
    static WritePlan plan(ObjectLookup objects, ObjectNode owner, ApiResource type) {
        return plan(objects, owner, type, _ -> true);
    }

    /// Works like [#plan(ObjectLookup, ObjectNode, ApiResource)], for an owner that accepts only
    /// some of the objects that its selector matches.
    static WritePlan plan(ObjectLookup objects, ObjectNode owner, ApiResource type, Predicate<JsonNode> isAccepted) {
        var plan = new WritePlan(objects);
        if (Metadata.isDeleting(owner)) {
            return plan;
        }
        LabelSelector selector = selectorOf(owner);
        Stream.concat(
                        objects.controlledBy(owner, type)
                                .filter(each -> !selector.selects(each) || !isAccepted.test(each))
                                .map(each -> Owners.release(each.deepCopy(), Set.of(Metadata.uid(owner)))),
                        objects.withoutController(type, Metadata.namespace(owner))
                                .filter(each ->
                                        selector.selects(each) && isAccepted.test(each) && !Metadata.isDeleting(each))
                                .map(each -> Owners.adopt(each.deepCopy(), owner)))
                .limit(CHANGES_MAX)
                .forEach(each -> plan.update(type, each));
        return plan;
    }

    /// Enqueues the controller of a changed object. If the object has none, enqueues each
    /// controller that could adopt it.
    static void enqueueOwners(
            ReconcilerContext context, ApiResource ownerType, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        context.enqueueController(old, ownerType);
        context.enqueueController(current, ownerType);
        if (current != null && Owners.controllerOf(current).isMissingNode()) {
            context.enqueueAll(context.stored()
                    .maySelect(ownerType, current)
                    .filter(owner -> selectorOf(owner).selects(current))
                    .map(ownerType::keyOf));
        }
    }

    static LabelSelector selectorOf(JsonNode owner) {
        JsonNode selector = owner.path("spec").path("selector");
        return owner.path("kind").asText().equals(ApiResource.REPLICATION_CONTROLLERS.kind())
                ? LabelSelector.ofLabels(selector)
                : LabelSelector.of(selector);
    }
}
