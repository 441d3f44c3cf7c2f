package io.althing.client.admin;

import io.althing.api.v1.KubernetesGrpc;
import io.althing.api.v1.ObjectHistoryRequest;
import io.althing.api.v1.RestoreObjectRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.time.Instant;
import java.util.List;

/// The past of one Kubernetes object, since the last compaction. The permissions are those of the
/// API of Kubernetes. See docs/use/kubernetes-history.md.
public final class ObjectHistory {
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
    /// @param user empty for a deletion by age
    /// @param yaml the object after the change, or before its deletion; without the values of a
    ///     Secret
    public record Change(long revision, String type, Instant time, String user, String yaml) {}

    /// The outcome of a restore.
    ///
    /// @param revision the revision that the object has now
    /// @param isCreated whether the object was deleted before
    public record Restored(long revision, boolean isCreated) {}

    /// Returns changes, the newest first. It needs the verb `get`.
    ///
    /// @param before only changes before this revision; 0 for all
    /// @param limit the most changes to return, 1 to 1000. There are fewer if they take megabytes
    public Answer<List<Change>> changes(long before, int limit) {
        return rpc.ask(
                KubernetesGrpc.getHistoryMethod(),
                object.toBuilder().setBefore(before).setLimit(limit).build(),
                RetryMode.READ,
                response -> response.getChangesList().stream()
                        .map(each -> new Change(
                                each.getRevision(),
                                each.getType(),
                                Instant.ofEpochMilli(each.getTimeMillis()),
                                each.getUser(),
                                each.getYaml()))
                        .toList());
    }

    /// Writes the object again as it was at a revision, except for its status, with all checks and
    /// webhooks. It needs the verbs `get` and `update`, and `create` if the object is deleted.
    public Answer<Restored> restore(long revision) {
        var request = RestoreObjectRequest.newBuilder()
                .setResource(object.getResource())
                .setNamespace(object.getNamespace())
                .setName(object.getName())
                .setRevision(revision);
        return rpc.ask(
                KubernetesGrpc.getRestoreMethod(),
                request.build(),
                RetryMode.WRITE,
                response -> new Restored(response.getRevision(), response.getCreated()));
    }
}
