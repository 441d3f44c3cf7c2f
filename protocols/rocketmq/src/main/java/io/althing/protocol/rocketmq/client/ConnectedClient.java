package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.grpc.stub.StreamObserver;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The session of a gRPC client. It lasts while the client's telemetry stream is open or the client
/// sends heartbeats. Thread-safe: the object's lock guards the stream.
public final class ConnectedClient {
    @Limit(
            of = "topics that a member remembers for one gRPC client of RocketMQ",
            per = Limit.Per.CONNECTION,
            beyond = "the least recently used is forgotten",
            harmless = "as after a reconnection, the client names it again")
    static final int TOPICS_MAX = 10_000;

    /// The most memory that the names and the attempt id of one topic can need.
    private static final int TOPIC_BYTES = 1_024;

    /// The attempt id of a receive request, and the id of the delivery that answered it.
    private record Attempt(String id, long delivery) {}

    private final @Nullable StreamObserver<TelemetryCommand> stream;
    private final ConsumerLease lease;
    private final MemoryLease memory;

    /// The topics that the client sends to. Maps each internal topic name to the client's name for
    /// it.
    private final Map<String, Resource> topics = recentTopics();

    private final Map<String, Attempt> attempts = recentTopics();
    private volatile ClientType type = ClientType.PUSH_CONSUMER;
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean hasEnded;

    @GuardedBy("this")
    private boolean isComplete;

    /// @param stream the telemetry stream; null for a push consumer that has lost its stream but
    ///     still receives messages
    /// @param lease the lease for the client's deliveries, which is granted when the client first
    ///     receives messages
    /// @param memory counts the remembered topics, and is closed when the session ends
    ConnectedClient(@Nullable StreamObserver<TelemetryCommand> stream, ConsumerLease lease, MemoryLease memory) {
        this.memory = memory;
        this.stream = stream;
        this.lease = lease;
    }

    /// Returns a thread-safe map that keeps only the most recently used topics, and fewer if the memory is full.
    /// It always keeps the latest topic.
    private <V> Map<String, V> recentTopics() {
        return Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > TOPICS_MAX || (!memory.tryReserve(TOPIC_BYTES) && size() > 1);
            }
        });
    }

    void set(Settings settings) {
        type = settings.getClientType();
        for (Resource topic : settings.getPublishing().getTopicsList()) {
            addTopic(topic);
        }
    }

    public ClientType type() {
        return type;
    }

    /// Records that this client sends to a topic, so that it can be asked about the topic's
    /// transactional messages.
    public void addTopic(Resource topic) {
        // A copy has none of the unknown fields, which can be of any size.
        var copy = Resource.newBuilder()
                .setResourceNamespace(topic.getResourceNamespace())
                .setName(topic.getName());
        topics.put(ResourceNames.topic(topic), copy.build());
    }

    boolean sendsTo(String topic) {
        return topics.containsKey(topic);
    }

    /// Returns the client's name for a topic. Falls back to the internal name, because a client
    /// that has reconnected may not have named the topic yet.
    Resource nameOf(String topic) {
        return topics.getOrDefault(topic, Resource.newBuilder().setName(topic).build());
    }

    boolean isProducer() {
        return type == ClientType.PRODUCER || !topics.isEmpty();
    }

    /// Returns the id of the lease that the client's deliveries are bound to.
    public CompletableFuture<Long> lease() {
        return lease.id();
    }

    /// Records which delivery answered the client's latest receive request for a topic.
    public void delivered(String topic, String attempt, long delivery) {
        attempts.put(topic, new Attempt(attempt, delivery));
    }

    /// Returns the id of a delivery that was lost on its way to the client, or null if there is
    /// none. A loss shows in that the client repeats a request with the same attempt id. Clients
    /// that send no attempt ids do not repeat requests.
    public @Nullable Long lostDelivery(String topic, String attempt) {
        var last = attempts.get(topic);
        return last != null && !attempt.isEmpty() && last.id().equals(attempt) ? last.delivery() : null;
    }

    synchronized void send(TelemetryCommand command) {
        if (stream != null && !isComplete) {
            stream.onNext(command);
        }
    }

    /// Closes the telemetry stream. The client opens a new stream after a second.
    synchronized void complete() {
        if (stream != null && !isComplete) {
            isComplete = true;
            stream.onCompleted();
        }
    }

    /// Records that the client has just sent a request.
    void heard() {
        heardNanos = System.nanoTime();
    }

    boolean isSilentSince(long nanos) {
        return heardNanos - nanos < 0;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /// Ends the session.
    ///
    /// @param isTerminated true if the client has shut down, so that other consumers get its
    ///     messages at once. If false, the client can still acknowledge its messages until its
    ///     lease expires
    void end(boolean isTerminated) {
        hasEnded = true;
        memory.close();
        topics.clear();
        attempts.clear();
        if (isTerminated) {
            lease.close();
        } else {
            lease.leave();
        }
    }
}
