package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The logic of one Kubernetes controller, which moves objects toward their desired state, one key
/// at a time. A new instance is created for each term of the leader. All methods run on one thread,
/// need no locks, and must not block.
public interface ObjectReconciler {
    /// Is called for each change of an object of any kind, and enqueues the keys that the change
    /// affects. [StoredObjects] already contains the change, and may contain later ones.
    ///
    /// Unless its kind is in [ReconcilerSpec#reads], an object has only `apiVersion`, `kind` and
    /// this metadata: name, namespace, `uid`, `resourceVersion`, `labels`, `ownerReferences`,
    /// `finalizers` and `deletionTimestamp`.
    ///
    /// @param old the object before the change; null for a new object
    /// @param current the object after the change; null for a deleted object
    void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current);

    /// Is called when objects may have changed without a call of [#changed],
    /// for example at the start of a term.
    default void missedChanges() {}

    /// Does a bounded amount of work for a key. Reconciles of the same key never overlap, but those
    /// of different keys do. After a failure, the key is retried with exponential back-off.
    CompletionStage<?> reconcile(ObjectKey key);
}
