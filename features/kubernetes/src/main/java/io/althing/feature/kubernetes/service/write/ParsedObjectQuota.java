package io.althing.feature.kubernetes.service.write;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Bounds the heap for the kinds in namespaces that are kept as trees: by the controllers at the
/// leader, or for authorisation at each member. Objects that did not fit would stop each leader in
/// turn. Any thread.
///
/// The leader keeps the metadata of all other objects too, so their number has a limit.
///
/// Nothing is stored for this. A member adds up what it admits, and measures the state again after
/// a part of the limit, so the other members can each exceed the limit by that part.
final class ParsedObjectQuota {
    @Limit(
            of = "memory of one pod, workload, Service, Lease or role of Kubernetes; a value counts 100 bytes",
            unit = Limit.Unit.BYTES)
    private static final int OBJECT_BYTES_MAX = 4 << 20;

    private static final String RBAC = "rbac.authorization.k8s.io";
    private static final List<String> KINDS = List.of(
            "pods",
            "services",
            "endpoints",
            "deployments.apps",
            "replicasets.apps",
            "jobs.batch",
            "cronjobs.batch",
            "leases.coordination.k8s.io",
            "endpointslices.discovery.k8s.io",
            "roles." + RBAC,
            "rolebindings." + RBAC);

    private static final String ALL = "";
    private static final int ALL_PART_OF_HEAP = 3;
    private static final int METADATA_PART_OF_HEAP = 5;

    /// What the controllers need for an object of which they keep the metadata only, with a few owners.
    private static final int METADATA_BYTES = 1 << 10;

    private static final int UNMEASURED_PART = 16;

    /// Beyond the limit, objects may still grow by this part of it, so that pods get their status.
    private static final int UPDATES_PART = 4;

    private static final long REFUSAL_MILLIS = 1_000;
    private static final int NAMESPACES_MAX = 100_000;

    private final long allBytesMax;
    private final long objectsMax;
    private final Map<String, Usage> byNamespace = new ConcurrentHashMap<>();

    /// Guarded by itself.
    private static final class Usage {
        long measured;
        long measuredMillis;
        long added;
    }

    ParsedObjectQuota(long heapBytes) {
        this.allBytesMax = heapBytes / ALL_PART_OF_HEAP;
        this.objectsMax = heapBytes / METADATA_PART_OF_HEAP / METADATA_BYTES;
    }

    /// @throws ApiStatusException 403 if the namespace or all together are full, and 413 for a large object
    void admit(MemberObjects objects, WriteTarget target, ObjectContent content) {
        StoredKey key = target.key();
        if (!KINDS.contains(key.resource())) {
            admitMetadata(objects, target);
            return;
        }
        long bytes = memoryOf(key, content);
        long growth = target.version() == null
                ? bytes
                : bytes - memoryOf(key, target.version().content());
        if (growth <= 0) {
            return;
        } else if (bytes > OBJECT_BYTES_MAX) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    "the object has too many values: it takes " + bytes
                            + " bytes of the members' memory, and the limit for its kind is " + OBJECT_BYTES_MAX);
        }
        if (byNamespace.size() > NAMESPACES_MAX) {
            byNamespace.clear();
        }
        add(objects, target, key.namespace(), allBytesMax / 2, growth);
        add(objects, target, ALL, allBytesMax, growth);
    }

    private void admitMetadata(MemberObjects objects, WriteTarget target) {
        if (target.version() == null && objects.read(ObjectTables.OBJECTS.all()::count) >= objectsMax) {
            throw ApiStatusException.forbidden(
                    target.type(),
                    target.key().name(),
                    "exceeded quota: the members have memory for " + objectsMax
                            + " objects: delete some, or give the members more heap");
        }
    }

    private void add(MemberObjects objects, WriteTarget target, String namespace, long limit, long growth) {
        long max = target.version() == null ? limit : limit + limit / UPDATES_PART;
        Usage usage = byNamespace.computeIfAbsent(namespace, _ -> new Usage());
        synchronized (usage) {
            boolean seemsFull = usage.measured + usage.added + growth > max;
            if (usage.added > limit / UNMEASURED_PART
                    || seemsFull && Math.abs(target.nowMillis() - usage.measuredMillis) >= REFUSAL_MILLIS) {
                usage.measured = measure(objects, namespace);
                usage.measuredMillis = target.nowMillis();
                usage.added = 0;
            }
            if (usage.measured + usage.added + growth > max) {
                throw ApiStatusException.forbidden(
                        target.type(),
                        target.key().name(),
                        "exceeded quota: the pods, workloads, Services, Leases and roles of "
                                + (namespace.equals(ALL) ? "all namespaces" : "this namespace") + " take the "
                                + (limit >> 20)
                                + " MiB of memory that they may: delete some, or give the members more heap");
            }
            usage.added += growth;
        }
    }

    private static long measure(MemberObjects objects, String namespace) {
        return objects.read(keys -> KINDS.stream()
                .map(kind -> kind.split("\\.", 2))
                .map(kind -> new ObjectScope(
                        kind.length > 1 ? kind[1] : "", kind[0], namespace.equals(ALL) ? null : namespace, null))
                .flatMap(scope -> scope.in(ObjectTables.OBJECTS, null).scan(keys))
                .mapToLong(row -> memoryOf(row.key(), row.value().content()))
                .sum());
    }

    private static long memoryOf(StoredKey key, ObjectContent content) {
        byte[] json = content.json().array();
        return key.group().equals(RBAC) ? ObjectMemory.of(json) : ObjectMemory.withoutManagedFields(json);
    }
}
