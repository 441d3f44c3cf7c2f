package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.Nullable;

/// The requests to the state machine `kubernetes`. The store checks no permission for a client's operation, so no
/// service may accept one from a client as it is.
public sealed interface ObjectOperation {
    /// The state for which a member has computed a write.
    ///
    /// @param revision of the object; 0 if it was absent
    /// @param rulesRevision see [ObjectMark#RULES]. So no write escapes a new schema or webhook, and none creates
    ///     an object of a deleted definition
    /// @param term of the leader whose controller writes; 0 for a client
    record Condition(long revision, long rulesRevision, long term) {}

    /// Creates or replaces an object.
    ///
    /// @param lifeMillis after which the object is deleted; 0 for never
    /// @param owner the object whose user pays for what a controller creates
    record Put(
            StoredKey key,
            Condition condition,
            String user,
            ObjectContent content,
            long lifeMillis,
            @Nullable StoredKey owner)
            implements ObjectOperation {}

    record Remove(StoredKey key, Condition condition, String user) implements ObjectOperation {}

    /// Deletes objects whose life is over.
    record Expire() implements ObjectOperation {}
}
