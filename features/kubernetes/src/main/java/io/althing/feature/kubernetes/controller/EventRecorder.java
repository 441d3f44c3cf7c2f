package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.object.ApiResource.EVENTS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.data.Limit;
import io.althing.store.share.RoundRobinQueue;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Writes the Events of controllers, one at a time and with a rate limit. A repeated event
/// increases the count of the existing Event.
final class EventRecorder {
    @Limit(
            of = "Events of Kubernetes' controllers that wait to be written",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "further ones are dropped")
    private static final int WAITING_MAX = 1_000;

    private static final int REMEMBERED_MAX = 4_096;
    private static final int MESSAGE_LENGTH_MAX = 1_024;
    private static final int NAME_PREFIX_MAX = 230;

    /// The rate limit for one object and reason: this many events may be written at once, and after
    /// that one in each [#PERIOD_MILLIS].
    private static final int BURST = 30;

    private static final long PERIOD_MILLIS = 10_000;

    private final ObjectApi api;
    private final ControllerContext platform;
    private final ReconcilerMetrics metrics;

    /// The latest event for each object, reason and message.
    private final Recent<ObjectNode> known = new Recent<>();

    /// For each object and reason, the time at which its rate limit allows a full burst again.
    private final Recent<Long> refilledMillis = new Recent<>();

    private final LinkedHashMap<String, ObjectNode> waiting = new LinkedHashMap<>();
    private final RoundRobinQueue<String> turns = new RoundRobinQueue<>();
    private long sequence;
    private boolean isWriting;

    EventRecorder(ObjectApi api, ControllerContext platform, ReconcilerMetrics metrics) {
        this.api = api;
        this.platform = platform;
        this.metrics = metrics;
    }

    void record(String reconciler, JsonNode object, String type, String reason, String text) {
        long nowMillis = platform.dateMillis();
        String message = text.substring(0, Math.min(text.length(), MESSAGE_LENGTH_MAX));
        String source = Metadata.uid(object) + " " + reason;
        String identity = source + " " + message;
        String owner = platform.ownerOf(Metadata.namespace(object));
        ObjectNode event = known.of(owner).get(identity);
        if (event == null) {
            event = newEvent(reconciler, object, nowMillis)
                    .put("type", type)
                    .put("reason", reason)
                    .put("message", message);
        }
        event.put("count", event.path("count").asLong() + 1).put("lastTimestamp", Timestamps.seconds(nowMillis));
        known.put(owner, identity, event);
        long refilled = Math.max(nowMillis, refilledMillis.of(owner).getOrDefault(source, 0L)) + PERIOD_MILLIS;
        if (refilled - nowMillis > BURST * PERIOD_MILLIS || turns.isFullFor(owner, WAITING_MAX)) {
            metrics.droppedEvents.increment();
            return;
        }
        refilledMillis.put(owner, source, refilled);
        if (waiting.put(identity, event) == null) {
            turns.add(owner, identity);
        }
        writeNext();
    }

    /// A bounded map that forgets the oldest entry of the owner who has the most.
    private static final class Recent<V> {
        private final Map<String, SequencedMap<String, V>> byOwner = new LinkedHashMap<>();
        private int size;

        SequencedMap<String, V> of(String owner) {
            return byOwner.computeIfAbsent(owner, _ -> new LinkedHashMap<>());
        }

        void put(String owner, String key, V value) {
            if (of(owner).putLast(key, value) == null && ++size > REMEMBERED_MAX) {
                Collections.max(byOwner.values(), Comparator.comparingInt(Map::size))
                        .pollFirstEntry();
                byOwner.values().removeIf(Map::isEmpty);
                size--;
            }
        }
    }

    /// Creates an Event. Its name ends in an increasing number, so that the events of an object
    /// sort by time even within one second, which is all that their timestamps resolve.
    private ObjectNode newEvent(String reconciler, JsonNode object, long nowMillis) {
        sequence = Math.max(sequence + 1, TimeUnit.MILLISECONDS.toNanos(nowMillis));
        String name = Metadata.name(object);
        String namespace = Metadata.namespace(object);
        String prefix = name.length() > NAME_PREFIX_MAX ? Metadata.uid(object) : name;
        ObjectNode event = EVENTS.newObject(
                namespace.isEmpty() ? "default" : namespace, prefix + "." + Long.toHexString(sequence));
        ObjectNode subject = event.putObject("involvedObject")
                .put("apiVersion", object.path("apiVersion").asText())
                .put("kind", object.path("kind").asText())
                .put("name", name)
                .put("uid", Metadata.uid(object));
        if (!namespace.isEmpty()) {
            subject.put("namespace", namespace);
        }
        String component = reconciler.equals("scheduler") ? "default-scheduler" : reconciler + "-controller";
        event.putObject("source").put("component", component);
        return event.put("reportingComponent", component).put("firstTimestamp", Timestamps.seconds(nowMillis));
    }

    private void writeNext() {
        if (isWriting || waiting.isEmpty()) {
            return;
        }
        isWriting = true;
        ObjectNode event =
                Objects.requireNonNull(waiting.remove(turns.remove())).deepCopy();
        WriteOptions options = WriteOptions.by("althing-events");
        ObjectNode repetition = event.deepCopy().retain("count", "lastTimestamp");
        var written = event.path("count").asLong() == 1
                ? api.create(EVENTS, event, options)
                : api.patch(
                                EVENTS,
                                Metadata.namespace(event),
                                Metadata.name(event),
                                ObjectApi.PatchType.MERGE,
                                repetition,
                                options)
                        .exceptionallyCompose(failure -> WriteFailures.code(failure) == 404
                                ? api.create(EVENTS, event, options)
                                : CompletableFuture.failedFuture(failure));
        var _ = written.whenCompleteAsync(
                (_, failure) -> {
                    if (failure != null) {
                        metrics.droppedEvents.increment();
                    }
                    isWriting = false;
                    writeNext();
                },
                platform);
    }
}
