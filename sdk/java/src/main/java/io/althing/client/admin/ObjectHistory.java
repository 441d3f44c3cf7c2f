package io.althing.client.admin;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.KubernetesGrpc;
import io.althing.api.v1.ObjectHistoryRequest;
import io.althing.api.v1.ObjectRevision;
import io.althing.api.v1.RestoreObjectRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Instant;
import java.util.List;

/// Lists and restores the versions that one Kubernetes object has had since the last compaction.
/// The permissions of the Kubernetes API apply. See docs/kubernetes/README.md.
public final class ObjectHistory {
    private static final Mapping<ObjectRevision, Change> CHANGE = Mapping.of(ObjectRevision.class, Change.class);

    private final Rpc rpc;
    private final ObjectHistoryRequest object;

    public ObjectHistory(Rpc rpc, String resource, String namespace, String name) {
        this.rpc = rpc;
        this.object = ObjectHistoryRequest.newBuilder()
                .setResource(resource)
                .setNamespace(namespace)
                .setName(name)
                .build();
    }

    /// One change of the object.
    ///
    /// @param type `ADDED`, `MODIFIED` or `DELETED`
    /// @param user the user who made the change; empty if the object was deleted because it expired
    /// @param yaml the object after the change, or before its deletion. The values of a Secret are
    ///     left out.
    public record Change(long revision, String type, Instant time, String user, String yaml) {}

    /// The outcome of a restore.
    ///
    /// @param revision the revision that the object has now
    /// @param isCreated whether the object had been deleted, so that the restore created it again
    public record Restored(long revision, boolean isCreated) {}

    /// Returns the object's changes, the newest first. The user needs permission for the verb
    /// `get`.
    ///
    /// @param before only changes before this revision are returned; 0 for all
    /// @param limit the maximum number of changes, 1 to 1000. Fewer are returned if their size
    ///     reaches megabytes.
    public Answer<List<Change>> changes(long before, int limit) {
        return rpc.read(
                KubernetesGrpc.getHistoryMethod(),
                object.toBuilder().setBefore(before).setLimit(limit).build(),
                response -> CHANGE.applyAll(response.getChangesList()));
    }

    /// Restores the object, except for its status, to its state at a revision. The write passes all
    /// the usual checks and webhooks. The user needs permission for the verbs `get` and `update`,
    /// and also for `create` if the object has been deleted.
    public Answer<Restored> restore(long revision) {
        var request = RestoreObjectRequest.newBuilder()
                .setResource(object.getResource())
                .setNamespace(object.getNamespace())
                .setName(object.getName())
                .setRevision(revision);
        return rpc.write(
                KubernetesGrpc.getRestoreMethod(),
                request.build(),
                response -> new Restored(response.getRevision(), response.getCreated()));
    }
}
