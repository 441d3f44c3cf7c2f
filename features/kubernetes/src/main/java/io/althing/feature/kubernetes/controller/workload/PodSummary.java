package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.store.module.ClusterTime;
import java.util.Iterator;
import java.util.function.BiConsumer;

/// What the controllers of StatefulSets and DaemonSets must know about one pod. They hold these
/// summaries instead of the pods, whose size the user chooses.
///
/// @param reference the identity and the version of the pod, which is all that a deletion needs
/// @param revision the value of the label [TemplateHistory#POD_LABEL]
/// @param availableMillis the time from which the pod is available; [Long#MAX_VALUE] if it is not
///     ready
record PodSummary(
        ObjectNode reference,
        String revision,
        boolean isDeleting,
        boolean hasEnded,
        boolean isReady,
        long availableMillis) {
    static PodSummary of(ObjectNode pod, JsonNode owner, ClusterTime time) {
        ObjectNode reference = PODS.newObject(Metadata.namespace(pod), Metadata.name(pod));
        Metadata.of(reference)
                .put("uid", Metadata.uid(pod))
                .put("resourceVersion", Long.toString(Metadata.revision(pod)))
                .put("creationTimestamp", pod.at("/metadata/creationTimestamp").asText());
        boolean isReady = PodFacts.isReady(pod) && !PodFacts.hasEnded(pod);
        return new PodSummary(
                reference,
                pod.at("/metadata/labels").path(TemplateHistory.POD_LABEL).asText(),
                Metadata.isDeleting(pod),
                PodFacts.hasEnded(pod),
                isReady,
                availableMillis(owner, pod, time));
    }

    /// Returns the date from which a pod counts as available; [Long#MAX_VALUE] if it is not ready.
    static long availableMillis(JsonNode owner, JsonNode pod, ClusterTime time) {
        if (!PodFacts.isReady(pod) || PodFacts.hasEnded(pod)) {
            return Long.MAX_VALUE;
        }
        long waitMillis = owner.at("/spec/minReadySeconds").asLong() * 1000;
        return waitMillis == 0 ? 0 : time.endDateOf(PodFacts.readyMillis(pod), waitMillis);
    }

    /// Passes a summary of each of the owner's pods to a consumer, together with the pod.
    ///
    /// @throws ObjectLookup.TooManyObjectsException if the summaries take too much memory
    static void forEach(
            ObjectLookup objects, JsonNode owner, ClusterTime time, BiConsumer<ObjectNode, PodSummary> consumer) {
        long bytes = 0;
        for (Iterator<ObjectNode> pods = objects.controlledBy(owner, PODS).iterator(); pods.hasNext(); ) {
            ObjectNode pod = pods.next();
            PodSummary summary = of(pod, owner, time);
            bytes += ObjectMemory.of(summary.reference);
            if (bytes > objects.gatherBytesMax()) {
                throw new ObjectLookup.TooManyObjectsException("the object is not reconciled, because it has too many "
                        + "pods: delete some, or give the members more heap");
            }
            consumer.accept(pod, summary);
        }
    }

    boolean isAvailable(long nowMillis) {
        return !isDeleting && availableMillis <= nowMillis;
    }

    void deleteIn(WritePlan plan) {
        plan.delete(PODS, reference).normal("SuccessfulDelete", "Deleted pod: " + Metadata.name(reference));
    }
}
