package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.Nullable;

/// The operations of the state machine `kubernetes`. The store does not check a client's
/// permissions for them, so no service may accept such an operation directly from a client.
public sealed interface ObjectOperation {
    /// The state from which a member has computed a write. The write is applied only if this state
    /// is still current.
    ///
    /// @param revision the revision of the object; 0 if it did not exist
    /// @param rulesRevision the revision of [ObjectMark#RULES]. It ensures that no write bypasses a
    ///     new schema or webhook, or creates an object of a deleted definition
    /// @param term the term of the leader whose controller writes; 0 for a client
    record Condition(long revision, long rulesRevision, long term) {}

    /// Creates or replaces an object.
    ///
    /// @param lifeMillis the time after which the object is deleted; 0 for never
    /// @param owner for a creation by a controller, the owning object, whose user's quota is
    ///     charged for the new object; otherwise null
    record Put(
            StoredKey key,
            Condition condition,
            String user,
            ObjectContent content,
            long lifeMillis,
            @Nullable StoredKey owner)
            implements ObjectOperation {}

    record Remove(StoredKey key, Condition condition, String user) implements ObjectOperation {}

    /// Deletes a batch of objects whose time to live has passed.
    record Expire() implements ObjectOperation {}
}
