package io.althing.agent.node.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;

/// Writes Events to the API in the background. A repeated event increases the count of the existing
/// Event. Events are only hints, so an event is dropped if the queue is full or the write fails.
public final class NodeEventWriter implements Consumer<NodeEvent>, AutoCloseable {
    private static final int EVENTS_MAX = 1024;
    private static final int NAME_LENGTH_MAX = 200;
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(30);

    private final NodeApi api;
    private final String node;
    private final BlockingQueue<NodeEvent> waiting = new ArrayBlockingQueue<>(EVENTS_MAX);
    private final Thread thread = Thread.ofVirtual().unstarted(this::run);

    /// The recently written Events. Their `count` includes the repetitions that have not been
    /// written yet.
    private final SequencedMap<NodeEvent, ObjectNode> recent = new LinkedHashMap<>();

    private long lastNumber;

    public NodeEventWriter(NodeApi api, String node) {
        this.api = api;
        this.node = node;
    }

    public void start() {
        thread.start();
    }

    @Override
    public void accept(NodeEvent event) {
        var _ = waiting.offer(event);
    }

    private void run() {
        var failure = new RepeatedFailure("write events");
        while (true) {
            try {
                write(waiting.take(), System.currentTimeMillis());
                failure.succeeded();
            } catch (IOException | ApiStatusException e) {
                // The pods of a namespace stop while it is being deleted, and it then accepts no new Events.
                if (!(e instanceof ApiStatusException refusal
                        && (refusal.code() == 404
                                || String.valueOf(refusal.getMessage()).endsWith("is being terminated")))) {
                    failure.failed(e);
                }
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void write(NodeEvent event, long nowMillis) throws IOException {
        ObjectNode earlier = recent.remove(event);
        ObjectNode object = earlier == null ? create(event, nowMillis) : earlier;
        long count = object.path("count").asLong() + 1;
        object.put("count", count);
        if (count <= 3 || nowMillis - Timestamps.millis(object.path("lastTimestamp")) >= REPEAT_INTERVAL.toMillis()) {
            object = api.save(ApiResource.EVENTS, object.put("lastTimestamp", Timestamps.seconds(nowMillis)));
        }
        recent.put(event, object);
        if (recent.size() > EVENTS_MAX) {
            recent.pollFirstEntry();
        }
    }

    private ObjectNode create(NodeEvent event, long nowMillis) {
        lastNumber = Math.max(lastNumber + 1, nowMillis * 1_000_000 + Math.floorMod(node.hashCode(), 1_000_000));
        String name = event.subject().path("name").asText();
        String prefix =
                name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)).replaceFirst("[.-]+$", "");
        ObjectNode object = ApiResource.EVENTS.newObject(
                event.subject().path("namespace").asText("default"), prefix + "." + Long.toHexString(lastNumber));
        object.set("involvedObject", event.subject());
        object.putObject("source").put("component", "kubelet").put("host", node);
        return object.put("type", event.type())
                .put("reason", event.reason())
                .put("message", event.message())
                .put("firstTimestamp", Timestamps.seconds(nowMillis))
                .put("reportingComponent", "kubelet")
                .put("reportingInstance", node);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
