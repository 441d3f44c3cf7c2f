package io.althing.feature.kubernetes.service.write;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectMark;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryPool;
import io.althing.store.share.FairShares;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits the heap that parsed objects need. Without this quota, too many objects would crash each
/// leader in turn. Thread-safe.
///
/// The quota covers the kinds of which members hold all objects as parsed trees: the nodes in the
/// scheduler, and the configuration that authorization and admission need. Only the disk limits the
/// number of all other objects, such as pods, Services and custom resources.
///
/// The last eighth of the quota is reserved for objects without a namespace, such as nodes, and for
/// teams and namespaces that hold little: see [FairShares#isReached].
///
/// The usage is not stored. A member adds up the writes that it admits, and measures the state
/// again after admitting 1/16 of a limit. So each other member can exceed the limit by that
/// fraction.
final class ParsedObjectQuota {
    @Limit(
            of = "memory of one pod, workload, Service, Lease or role of Kubernetes; a value counts 100 bytes",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int OBJECT_BYTES_MAX = 4 << 20;

    private static final String RBAC = "rbac.authorization.k8s.io";
    private static final String ADMISSION = "admissionregistration.k8s.io";

    /// The kinds of which there are many objects, so that each must be small. All workloads are such kinds too.
    private static final List<String> SMALL_KINDS = List.of(
            "pods",
            "services",
            "endpoints",
            "leases.coordination.k8s.io",
            "endpointslices.discovery.k8s.io",
            "roles." + RBAC,
            "rolebindings." + RBAC);

    /// The kinds that the quota covers.
    private static final List<String> KINDS = List.of(
            "nodes",
            "limitranges",
            "poddisruptionbudgets.policy",
            "priorityclasses.scheduling.k8s.io",
            "customresourcedefinitions.apiextensions.k8s.io",
            "roles." + RBAC,
            "rolebindings." + RBAC,
            "clusterroles." + RBAC,
            "clusterrolebindings." + RBAC,
            "mutatingwebhookconfigurations." + ADMISSION,
            "validatingwebhookconfigurations." + ADMISSION,
            "validatingadmissionpolicies." + ADMISSION,
            "validatingadmissionpolicybindings." + ADMISSION);

    /// The memory of the sums that the scheduler keeps for a node.
    private static final int NODE_SUMS_BYTES = 16 << 10;

    private static final String ALL = "";
    private static final int UNMEASURED_PART = 16;

    /// Updates may exceed a limit by `limit / UPDATES_PART`, so that nodes can still get their
    /// status when the quota is full.
    private static final int UPDATES_PART = 4;

    private static final long REFUSAL_MILLIS = 1_000;
    private static final int NAMESPACES_MAX = 10_000;

    /// The memory for all namespaces together. One namespace, or one team, may use half of it.
    private final MemoryPool pool;

    private final Map<String, Usage> byNamespace = new ConcurrentHashMap<>();
    private final Usage all = new Usage();

    /// The usage of one namespace, or of all: the last measurement, and what was admitted since.
    /// Guarded by its own lock.
    private static final class Usage {
        long measured;
        long measuredMillis;
        long added;

        /// The sum of `measured` and `added`, which any thread may read.
        volatile long bytes;
    }

    ParsedObjectQuota(MemoryPool pool) {
        this.pool = pool;
        pool.measure(() -> all.bytes);
    }

    /// Charges a write to the quota.
    ///
    /// @throws ApiStatusException 403 if the quota of the namespace or of the cluster is exceeded,
    ///     and 413 if the object is too large
    void admit(MemberObjects objects, WriteTarget target, ObjectContent content) {
        StoredKey key = target.key();
        boolean isSmall = List.of("apps", "batch").contains(key.group()) || SMALL_KINDS.contains(key.resource());
        if (!KINDS.contains(key.resource()) && !isSmall) {
            return;
        }
        long bytes = memoryOf(key, content);
        long growth = target.version() == null
                ? bytes
                : bytes - memoryOf(key, target.version().content());
        if (growth <= 0) {
            return;
        } else if (bytes > OBJECT_BYTES_MAX && isSmall) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    "the object has too many values: it takes " + bytes
                            + " bytes of the members' memory, and the limit for its kind is " + OBJECT_BYTES_MAX);
        } else if (!KINDS.contains(key.resource())) {
            return;
        }
        if (byNamespace.size() > NAMESPACES_MAX) {
            byNamespace.clear();
        }
        if (!key.namespace().equals(ALL)) {
            String team = teamOf(objects, key.namespace());
            String owner = team.isEmpty() ? key.namespace() : team;
            checkFairShare(objects, target, owner, growth);
            add(objects, target, owner, growth);
        }
        add(objects, target, ALL, growth);
    }

    /// Keeps a large team or namespace out of the reserved part. That includes its updates, because
    /// it could otherwise fill the reserve by enlarging its objects.
    private void checkFairShare(MemberObjects objects, WriteTarget target, String owner, long growth) {
        long capacity = pool.capacityBytes();
        measureIfDue(objects, target, ALL, all, false);
        if (!FairShares.isReached(capacity, all.bytes + growth, capacity)) {
            // Even the largest owner would be admitted.
            return;
        }
        // The owner may have deleted objects, or written them through other members.
        Usage own = usageOf(owner);
        measureIfDue(objects, target, owner, own, true);
        long ownBytes = own.bytes + growth;
        if (!FairShares.isLarge(capacity, ownBytes)) {
            return;
        }
        measureIfDue(objects, target, ALL, all, true);
        if (FairShares.isReached(capacity, all.bytes + growth, ownBytes)) {
            pool.countRefusal();
            throw ApiStatusException.forbidden(
                    target.type(),
                    target.key().name(),
                    "exceeded quota: the roles, bindings, nodes and other objects in memory of all namespaces are near"
                            + " their limit of " + (capacity >> 20) + " MiB, and this namespace or its team has too"
                            + " many to use the rest: delete some, or give the members more heap");
        }
    }

    private long limitOf(String namespace) {
        return namespace.equals(ALL) ? pool.capacityBytes() : pool.bytesMax() / 2;
    }

    private Usage usageOf(String namespace) {
        return namespace.equals(ALL) ? all : byNamespace.computeIfAbsent(namespace, _ -> new Usage());
    }

    /// @param seemsFull whether a refusal may follow, which needs a recent measurement
    private void measureIfDue(
            MemberObjects objects, WriteTarget target, String namespace, Usage usage, boolean seemsFull) {
        synchronized (usage) {
            if (usage.added > limitOf(namespace) / UNMEASURED_PART
                    || (seemsFull && Math.abs(target.nowMillis() - usage.measuredMillis) >= REFUSAL_MILLIS)) {
                usage.measured = measure(objects, namespace);
                usage.measuredMillis = target.nowMillis();
                usage.added = 0;
                usage.bytes = usage.measured;
            }
        }
    }

    private void add(MemberObjects objects, WriteTarget target, String namespace, long growth) {
        long limit = limitOf(namespace);
        long max = target.version() == null ? limit : limit + limit / UPDATES_PART;
        Usage usage = usageOf(namespace);
        synchronized (usage) {
            measureIfDue(objects, target, namespace, usage, usage.measured + usage.added + growth > max);
            if (usage.measured + usage.added + growth > max) {
                pool.countRefusal();
                throw ApiStatusException.forbidden(
                        target.type(),
                        target.key().name(),
                        "exceeded quota: the roles, bindings, nodes and other objects in memory of "
                                + (namespace.equals(ALL) ? "all namespaces" : "this namespace or its team")
                                + " have reached their limit of "
                                + (limit >> 20)
                                + " MiB of memory: delete some, or give the members more heap");
            }
            usage.added += growth;
            usage.bytes = usage.measured + usage.added;
        }
    }

    /// Measures the objects again, including those that were written through other members.
    long refresh(MemberObjects objects) {
        synchronized (all) {
            all.measured = measure(objects, ALL);
            all.added = 0;
            all.bytes = all.measured;
            return all.measured;
        }
    }

    private static String teamOf(MemberObjects objects, String namespace) {
        return objects.member().store().auth().ownerOfName(namespace);
    }

    /// Measures a namespace, together with the other namespaces of its team.
    private static long measure(MemberObjects objects, String namespace) {
        String team = teamOf(objects, namespace);
        return objects.read(keys -> KINDS.stream()
                .map(kind -> kind.split("\\.", 2))
                .map(kind -> new ObjectScope(
                        kind.length > 1 ? kind[1] : "",
                        kind[0],
                        namespace.equals(ALL) || !team.isEmpty() ? null : namespace,
                        null))
                .flatMap(scope -> scope.in(ObjectTables.OBJECTS, null).scan(keys))
                .filter(row ->
                        team.isEmpty() || team.equals(teamOf(objects, row.key().namespace())))
                .mapToLong(row -> memoryOf(row.key(), row.value().content()))
                .sum());
    }

    private static long memoryOf(StoredKey key, ObjectContent content) {
        byte[] json = content.json().array();
        return ObjectMark.ofGroup(key.group()) != null
                ? ObjectMemory.of(json)
                : ObjectMemory.withoutManagedFields(json) + (key.resource().equals("nodes") ? NODE_SUMS_BYTES : 0);
    }
}
