package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Brings objects nearer to what they ask for, one key at a time. An instance serves one term of the
/// leader. All methods run on one thread, need no locks, and must not block.
public interface ObjectReconciler {
    /// Enqueues the keys that a change of any kind concerns. The cache has the change. At the start of
    /// a term, each object is passed as a new one.
    ///
    /// @param old null for a new object
    /// @param current null for an object that is gone
    void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current);

    /// Does a bounded amount of work for a key. Calls for one key do not overlap; those for different
    /// keys do. After a failure the key is enqueued again, with a growing delay.
    CompletionStage<?> reconcile(ObjectKey key);
}
