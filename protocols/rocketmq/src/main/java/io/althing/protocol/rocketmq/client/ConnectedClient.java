package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A client while its telemetry stream is open, or it sends heartbeats. Any thread; its lock guards the stream.
public final class ConnectedClient {
    /// A request for messages, and the delivery that responded to it.
    private record Attempt(String id, long delivery) {}

    private final @Nullable StreamObserver<TelemetryCommand> stream;
    private final ConsumerLease lease;

    /// That it sends to, by their names here.
    private final Map<String, Resource> topics = new ConcurrentHashMap<>();

    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();
    private volatile ClientType type = ClientType.PUSH_CONSUMER;
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean hasEnded;

    @GuardedBy("this")
    private boolean isComplete;

    /// @param stream null if the client has lost it and takes messages as a push consumer
    /// @param lease granted once the client takes messages
    ConnectedClient(@Nullable StreamObserver<TelemetryCommand> stream, ConsumerLease lease) {
        this.stream = stream;
        this.lease = lease;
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

    /// @param topic that this client sends transactional messages to
    public void addTopic(Resource topic) {
        topics.put(ResourceNames.topic(topic), topic);
    }

    boolean sendsTo(String topic) {
        return topics.containsKey(topic);
    }

    /// How the client names a topic. One that has connected again may not have named it yet.
    Resource nameOf(String topic) {
        return topics.getOrDefault(topic, Resource.newBuilder().setName(topic).build());
    }

    boolean isProducer() {
        return type == ClientType.PRODUCER || !topics.isEmpty();
    }

    /// The lease that the client's deliveries are bound to.
    public CompletableFuture<Long> lease() {
        return lease.id();
    }

    /// Remembers which delivery responded to the last request for messages of a topic.
    public void delivered(String topic, String attempt, long delivery) {
        attempts.put(topic, new Attempt(attempt, delivery));
    }

    /// Returns the delivery that did not reach the client, as it repeats the request; null if there is
    /// none. Clients that name no attempts do not repeat any.
    public @Nullable Long lostDelivery(String topic, String attempt) {
        var last = attempts.get(topic);
        return last != null && !attempt.isEmpty() && last.id().equals(attempt) ? last.delivery() : null;
    }

    synchronized void send(TelemetryCommand command) {
        if (stream != null && !isComplete) {
            stream.onNext(command);
        }
    }

    /// Ends the stream; clients open another one after a second.
    synchronized void complete() {
        if (stream != null && !isComplete) {
            isComplete = true;
            stream.onCompleted();
        }
    }

    /// The client has sent a request.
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
    /// @param isTerminated whether the client has ended, so that others get its messages at once. Else it
    ///     can still acknowledge them for the time of a lease
    void end(boolean isTerminated) {
        hasEnded = true;
        if (isTerminated) {
            lease.close();
        } else {
            lease.leave();
        }
    }
}
