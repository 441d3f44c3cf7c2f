package io.althing.client.coordination;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActorIncarnation;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.MessagingGrpc;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topics;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.althing.client.tasks.Incarnation;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of keys, messages, and the release of a lock that take effect together, in one revision, or
/// not at all. Not thread-safe.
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

    private final Rpc rpc;
    private final Topics topics;
    private final CommitRequest.Builder request = CommitRequest.newBuilder();
    private @Nullable Grant released;

    public AtomicChanges(Rpc rpc, Topics topics) {
        this.rpc = rpc;
        this.topics = topics;
    }

    private static KeyChange.Builder key(String key) {
        return KeyChange.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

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

    public AtomicChanges delete(String key) {
        request.addKeys(key(key).setDelete(true));
        return this;
    }

    public AtomicChanges publish(String topic, NewMessage... messages) {
        request.addMessages(topics.request(topic, List.of(messages)));
        return this;
    }

    /// Sends a message that is delivered at a time, at most a year ahead.
    public AtomicChanges publishAt(String topic, Instant time, NewMessage message) {
        request.addMessages(
                topics.request(topic, List.of(message)).toBuilder().setDeliverAtMillis(time.toEpochMilli()));
        return this;
    }

    /// Releases a lock that this program has for itself alone. If it was lost, nothing takes effect.
    public AtomicChanges release(Grant grant) {
        request.setLock(grant.releaseInCommit());
        released = grant;
        return this;
    }

    /// Lets the changes take effect only while this is the current incarnation of its actor. Otherwise
    /// [#commit] fails with [io.althing.client.error.StaleTokenException].
    public AtomicChanges fencedBy(Incarnation incarnation) {
        request.setIncarnation(
                ActorIncarnation.newBuilder().setActor(incarnation.actor()).setIncarnation(incarnation.token()));
        return this;
    }

    /// Completes with the revision.
    ///
    /// Fails with [io.althing.client.error.RefusedException] if a key has changed or the lock is not held,
    /// and with [io.althing.client.error.UnknownOutcomeException] if a member failed before it responded.
    public Answer<Long> commit() {
        Grant grant = released;
        request.getMessagesList().forEach(each -> topics.flush(each.getTopic()));
        return rpc.ask(MessagingGrpc.getCommitMethod(), request.build(), RetryMode.WRITE, response -> {
            if (grant != null) {
                grant.releasedInCommit();
            }
            return response.getRevision();
        });
    }
}
