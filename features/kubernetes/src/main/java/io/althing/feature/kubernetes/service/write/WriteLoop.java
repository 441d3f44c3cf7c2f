package io.althing.feature.kubernetes.service.write;

import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.read.ObjectReader;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.service.write.WriteTarget.NamespaceState;
import io.althing.feature.kubernetes.state.ObjectMark;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectOutcome;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Limit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a write with optimistic concurrency. It computes the write from this member's local state,
/// and proposes it with the condition that the state is unchanged. If the state has changed, it
/// computes the write again.
///
/// So a successful write needs no read barrier. An outcome without a log entry, such as an error or
/// a dry run, could be based on stale state. It is returned only if the state is still the same
/// after the member has caught up.
record WriteLoop(
        ObjectReader reader,
        WriteCounts counts,
        ApiResource type,
        String namespace,
        String name,
        Function<WriteTarget, CompletableFuture<PlannedWrite>> compute) {
    @Limit(
            of = "attempts of a write to a Kubernetes object that other writes keep changing",
            per = Limit.Per.REQUEST,
            beyond = "409 Conflict")
    private static final int ATTEMPTS_MAX = 200;

    /// The state that one attempt has read.
    ///
    /// @param resource the resource of the write; null if it is not served
    private record Seen(
            @Nullable Resource resource,
            StoredKey key,
            WriteTarget.State state,
            @Nullable ObjectVersion version) {}

    CompletableFuture<PlannedWrite> run() {
        return attempt(read(), 1);
    }

    private Seen read() {
        MemberObjects objects = reader.objects();
        return objects.read(keys -> {
            // The definition of the resource may come from a newer state than `keys`, but never from an older one.
            // That is safe: if it is newer, the condition of the write fails.
            Resource resource = objects.resource(type.group(), type.version(), type.plural());
            StoredKey key = ObjectCodec.keyOf(resource == null ? type : resource.storedType(), namespace, name);
            ObjectVersion version = ObjectVersion.latest(keys, key);
            NamespaceState within = version != null || !type.isNamespaced()
                    ? NamespaceState.ACTIVE
                    : stateOf(ObjectVersion.latest(keys, key.ofNamespace()));
            long revision = version == null ? 0 : version.revision();
            return new Seen(
                    resource,
                    key,
                    new WriteTarget.State(
                            revision, ObjectMark.RULES.revision(keys), ObjectMark.CLAIMS.revision(keys), within),
                    version);
        });
    }

    private static NamespaceState stateOf(@Nullable ObjectVersion namespace) {
        return namespace == null
                ? NamespaceState.ABSENT
                : namespace.content().isDeleting() ? NamespaceState.TERMINATING : NamespaceState.ACTIVE;
    }

    /// Runs one attempt of the write.
    ///
    /// @param number the number of the attempt, from 1. Later attempts need no read barrier,
    ///     because their state was read after the request began
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private CompletableFuture<PlannedWrite> attempt(Seen seen, int number) {
        CompletableFuture<PlannedWrite> planned =
                CompletableFuture.completedFuture(seen).thenCompose(this::plan);
        return planned.handle((plan, failure) -> {
                    if (failure == null && plan.operation() instanceof ObjectOperation operation) {
                        return propose(plan, operation, number);
                    }
                    return number > 1
                            ? planned
                            : reader.link().catchUp().thenCompose(_ -> {
                                Seen latest = read();
                                return latest.state.equals(seen.state) ? planned : again(latest, number);
                            });
                })
                .thenCompose(result -> result);
    }

    private CompletableFuture<PlannedWrite> plan(Seen seen) {
        Resource resource = seen.resource;
        if (resource == null) {
            throw ClusterFailures.unknownResource();
        }
        long nowMillis = reader.objects().member().majorityClock().millis();
        if (seen.version == null) {
            return compute.apply(new WriteTarget(resource, seen.key, seen.state, null, null, nowMillis));
        }
        return reader.serve(resource, seen.version)
                .thenCompose(old ->
                        compute.apply(new WriteTarget(resource, seen.key, seen.state, seen.version, old, nowMillis)));
    }

    private CompletableFuture<PlannedWrite> propose(PlannedWrite plan, ObjectOperation operation, int number) {
        if (reader.link().isClient() && !plan.isCreated() && counts.takeConflict(type.key(namespace, name))) {
            throw modified();
        }
        return reader.link().write(operation).thenCompose(response -> {
            if (response instanceof ObjectOutcome.Applied(long revision)) {
                counts.applied.increment();
                Metadata.of(plan.object()).put("resourceVersion", Long.toString(revision));
                return CompletableFuture.completedFuture(plan);
            } else if (response == ObjectOutcome.Refused.FENCED) {
                throw ClusterFailures.unavailable("this controller's member no longer leads, so its write is refused");
            } else if (response == ObjectOutcome.Refused.OWNER_AT_LIMIT) {
                throw new ApiStatusException(
                        403,
                        "Forbidden",
                        "exceeded quota: the team or user who wrote the owner of this object has reached the limit"
                                + " stored-bytes: delete some of its data, or raise the limit");
            }
            return again(read(), number);
        });
    }

    private CompletableFuture<PlannedWrite> again(Seen latest, int number) {
        if (number == ATTEMPTS_MAX) {
            throw modified();
        }
        counts.repeated.increment();
        return attempt(latest, number + 1);
    }

    private ApiStatusException modified() {
        return ApiStatusException.conflict(type, name, WriteTarget.MODIFIED);
    }
}
