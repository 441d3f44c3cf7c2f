package io.althing.client.coordination;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActorIncarnation;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.KeyComparison;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topics;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.tasks.Incarnation;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.TransactionOptions;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects changes of keys, messages, acknowledgements, sagas and conditions, and commits them
/// atomically in one revision. Not thread-safe.
///
/// ```java
/// althing.changes()
///         .put("orders/17", "paid")
///         .publish("orders", NewMessage.of("order 17 is paid"))
///         .release(grant)
///         .commit()
///         .await();
/// ```
public final class AtomicChanges {
    private static final long MUST_NOT_EXIST = -1;

    private final Topics topics;
    private final CommitRequest.Builder request = CommitRequest.newBuilder();
    private @Nullable Grant released;

    /// Creates an empty builder. Applications use `Althing.changes` instead.
    ///
    /// @param rpc not used, because `topics` sends the commit
    public AtomicChanges(Rpc rpc, Topics topics) {
        this.topics = topics;
    }

    private static KeyChange.Builder key(String key) {
        return KeyChange.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    /// Adds a write of a key. The value is encoded as UTF-8.
    public AtomicChanges put(String key, String value) {
        return put(key, value.getBytes(StandardCharsets.UTF_8));
    }

    public AtomicChanges put(String key, byte[] value) {
        request.addKeys(key(key).setValue(ByteString.copyFrom(value)));
        return this;
    }

    /// Puts a key only if it still has this revision; otherwise nothing takes effect.
    ///
    /// @param revision `modRevision` of the key as it was read; 0 if it must not exist
    public AtomicChanges putIfUnchanged(String key, byte[] value, long revision) {
        request.addKeys(key(key).setValue(ByteString.copyFrom(value))
                .setExpectedRevision(revision == 0 ? MUST_NOT_EXIST : revision));
        return this;
    }

    /// Makes the commit succeed only if a key, which it need not write, still has this revision.
    ///
    /// @param revision `modRevision` of the key as it was read; 0 if it must not exist
    public AtomicChanges requireUnchanged(String key, long revision) {
        request.addCompare(
                KeyComparison.newBuilder().setKey(ByteString.copyFromUtf8(key)).setRevision(revision));
        return this;
    }

    public AtomicChanges delete(String key) {
        request.addKeys(key(key).setDelete(true));
        return this;
    }

    /// Adds messages that are published to the topic if the commit succeeds.
    public AtomicChanges publish(String topic, NewMessage... messages) {
        request.addMessages(topics.request(topic, List.of(messages)));
        return this;
    }

    /// Adds a message that is delivered at the given time, which may be at most a year ahead.
    public AtomicChanges publishAt(String topic, Instant time, NewMessage message) {
        request.addMessages(
                topics.request(topic, List.of(message)).toBuilder().setDeliverAtMillis(time.toEpochMilli()));
        return this;
    }

    /// Adds a message that enters a chosen queue at the given time, at most a year from now.
    ///
    /// @param queue the number of the queue, from 0; the commit fails if the topic has no such
    ///     queue
    public AtomicChanges publishAt(String topic, int queue, Instant time, NewMessage message) {
        request.addMessages(topics.request(topic, List.of(message)).toBuilder()
                .setQueue(queue)
                .setDeliverAtMillis(time.toEpochMilli()));
        return this;
    }

    /// Adds the acknowledgement of a message from [io.althing.client.messaging.Topic#take]. The
    /// commit fails with the reason `HANDLE_EXPIRED` if the message was settled or taken from this
    /// consumer, so at most one commit succeeds for a message.
    public AtomicChanges acknowledge(ReceivedMessage message) {
        request.addAcknowledge(message.acknowledgeInCommit());
        return this;
    }

    /// Makes the commit succeed only if the lock, leadership or permits are still held. They are not
    /// released. Otherwise [#commit] fails with [io.althing.client.error.NotHeldException] or
    /// [io.althing.client.error.SessionLostException].
    public AtomicChanges requireHeld(Grant grant) {
        request.addAllHeld(grant.heldInCommit());
        return this;
    }

    /// Adds a saga of the application `default`: see [#start(Saga, TransactionOptions)].
    public AtomicChanges start(Saga saga) {
        return start(saga, TransactionOptions.DEFAULT);
    }

    /// Adds a saga that begins if the commit succeeds. The commit fails with the reason `EXISTS` if
    /// the id of the saga is in use, even by an equal saga.
    public AtomicChanges start(Saga saga, TransactionOptions options) {
        request.addSagas(saga.beginInCommit(options));
        return this;
    }

    /// Adds the release of a lock. If the lock has been lost, the commit fails and changes nothing.
    ///
    /// @throws IllegalArgumentException unless the grant holds exactly one exclusive lock
    public AtomicChanges release(Grant grant) {
        request.setLock(grant.releaseInCommit());
        released = grant;
        return this;
    }

    /// Makes the commit succeed only if the actor has not restarted or died since `incarnation`,
    /// which identifies one run of the actor. Otherwise [#commit] fails with
    /// [io.althing.client.error.StaleTokenException].
    public AtomicChanges fencedBy(Incarnation incarnation) {
        request.setIncarnation(
                ActorIncarnation.newBuilder().setActor(incarnation.actor()).setIncarnation(incarnation.token()));
        return this;
    }

    /// Applies all changes atomically, and completes with their revision.
    ///
    /// Fails with [io.althing.client.error.RefusedException] if a key of [#putIfUnchanged] has
    /// changed, or another condition does not hold. Then nothing has changed.
    ///
    /// If the response to a commit with messages or acknowledgements is lost, the client sends the
    /// commit again, and it takes effect only once. That needs feature level 2, which the client
    /// learns with its first commit. In all other cases, and after the client's timeout, the commit
    /// fails with [io.althing.client.error.UnknownOutcomeException]. `Althing.transact` finds out the
    /// outcome of any commit.
    public Answer<Long> commit() {
        Grant grant = released;
        return topics.commit(request.build(), response -> {
            if (grant != null) {
                grant.releasedInCommit();
            }
            return response.getRevision();
        });
    }
}
