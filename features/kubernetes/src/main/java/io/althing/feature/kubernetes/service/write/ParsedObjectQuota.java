package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.filter.FilteringParserDelegate;
import com.fasterxml.jackson.core.filter.JsonPointerBasedFilter;
import com.fasterxml.jackson.core.filter.TokenFilter;
import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongBiFunction;

/// Limits the heap that cached objects need. Without this quota, too many objects would crash each
/// leader in turn. Thread-safe.
///
/// - Some namespaced kinds are cached as parsed trees, by the controllers at the leader or for
///   authorization at each member. Their total size is limited.
/// - For all other objects the leader caches the metadata. Their number is limited, and so is the
///   size of unusually long lists of owners and finalizers.
///
/// The usage is not stored. A member adds up the writes that it admits, and measures the state
/// again after admitting 1/16 of a limit. So each other member can exceed the limit by that
/// fraction.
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

    private static final TokenFilter METADATA = new JsonPointerBasedFilter("/metadata");
    private static final String ALL = "";
    private static final int ALL_PART_OF_HEAP = 3;
    private static final int METADATA_PART_OF_HEAP = 5;

    /// The estimated memory for an object of which the controllers cache only the metadata,
    /// including a few owners.
    private static final int METADATA_BYTES = 1 << 10;

    /// The part of [#METADATA_BYTES] that covers owners and finalizers.
    private static final int USUAL_LINKS_BYTES = 600;

    /// The estimated memory for one owner reference in the index of dependents.
    private static final int OWNER_BYTES = 250;

    private static final int LINKS_PART_OF_HEAP = 16;

    /// When 3/4 of the allowed objects exist, a namespace may create objects only of kinds of which
    /// it has fewer than this number.
    private static final int FEW_OBJECTS = 100;

    private static final int UNMEASURED_PART = 16;

    /// Updates may exceed a limit by `limit / UPDATES_PART`, so that pods can still get their
    /// status when the quota is full.
    private static final int UPDATES_PART = 4;

    private static final long REFUSAL_MILLIS = 1_000;
    private static final int NAMESPACES_MAX = 100_000;

    private final Pool trees;
    private final Pool links;
    private final long objectsMax;

    /// A memory quota for one purpose. One namespace may use at most half of it.
    ///
    /// @param content describes what the quota covers, for error messages
    /// @param measure returns the bytes that a namespace uses, or all namespaces for [#ALL]
    private record Pool(
            String content,
            long bytesMax,
            ToLongBiFunction<MemberObjects, String> measure,
            Map<String, Usage> byNamespace) {}

    /// The usage of one namespace, or of all: the last measurement, and what was admitted since.
    /// Guarded by its own lock.
    private static final class Usage {
        long measured;
        long measuredMillis;
        long added;
    }

    ParsedObjectQuota(long heapBytes) {
        this.trees = new Pool(
                "pods, workloads, Services, Leases and roles",
                heapBytes / ALL_PART_OF_HEAP,
                ParsedObjectQuota::measureTrees,
                new ConcurrentHashMap<>());
        this.links = new Pool(
                "owners and finalizers",
                heapBytes / LINKS_PART_OF_HEAP,
                ParsedObjectQuota::measureLinks,
                new ConcurrentHashMap<>());
        this.objectsMax = heapBytes / METADATA_PART_OF_HEAP / METADATA_BYTES;
    }

    /// Charges a write to the quota.
    ///
    /// @throws ApiStatusException 403 if the quota of the namespace or of the cluster is exceeded,
    ///     and 413 if the object is too large
    void admit(MemberObjects objects, WriteTarget target, ObjectContent content) {
        StoredKey key = target.key();
        if (!KINDS.contains(key.resource())) {
            admitMetadata(objects, target, content);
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
        add(objects, target, trees, growth);
    }

    private void admitMetadata(MemberObjects objects, WriteTarget target, ObjectContent content) {
        if (target.version() == null && isFull(objects, target.key())) {
            throw ApiStatusException.forbidden(
                    target.type(),
                    target.key().name(),
                    "exceeded quota: the members have memory for " + objectsMax
                            + " objects: delete some, or give the members more heap");
        }
        long growth = linksBytes(content)
                - (target.version() == null ? 0 : linksBytes(target.version().content()));
        if (growth > 0) {
            add(objects, target, links, growth);
        }
    }

    private boolean isFull(MemberObjects objects, StoredKey key) {
        int all = objects.read(ObjectTables.OBJECTS.all()::count);
        var kind = new ObjectScope(key.group(), key.plural(), key.namespace(), null).in(ObjectTables.OBJECTS, null);
        return all >= objectsMax || all >= objectsMax - objectsMax / 4 && objects.read(kind::count) >= FEW_OBJECTS;
    }

    private static void add(MemberObjects objects, WriteTarget target, Pool pool, long growth) {
        if (pool.byNamespace.size() > NAMESPACES_MAX) {
            pool.byNamespace.clear();
        }
        if (!target.key().namespace().equals(ALL)) {
            add(objects, target, pool, target.key().namespace(), growth);
        }
        add(objects, target, pool, ALL, growth);
    }

    private static void add(MemberObjects objects, WriteTarget target, Pool pool, String namespace, long growth) {
        long limit = namespace.equals(ALL) ? pool.bytesMax : pool.bytesMax / 2;
        long max = target.version() == null ? limit : limit + limit / UPDATES_PART;
        Usage usage = pool.byNamespace.computeIfAbsent(namespace, _ -> new Usage());
        synchronized (usage) {
            boolean seemsFull = usage.measured + usage.added + growth > max;
            if (usage.added > limit / UNMEASURED_PART
                    || seemsFull && Math.abs(target.nowMillis() - usage.measuredMillis) >= REFUSAL_MILLIS) {
                usage.measured = pool.measure.applyAsLong(objects, namespace);
                usage.measuredMillis = target.nowMillis();
                usage.added = 0;
            }
            if (usage.measured + usage.added + growth > max) {
                throw ApiStatusException.forbidden(
                        target.type(),
                        target.key().name(),
                        "exceeded quota: the " + pool.content + " of "
                                + (namespace.equals(ALL) ? "all namespaces" : "this namespace")
                                + " have reached their limit of "
                                + (limit >> 20)
                                + " MiB of memory: delete some, or give the members more heap");
            }
            usage.added += growth;
        }
    }

    private static long measureLinks(MemberObjects objects, String namespace) {
        return objects.read(keys -> ObjectTables.OBJECTS
                .all()
                .scan(keys)
                .filter(row -> !KINDS.contains(row.key().resource())
                        && (namespace.equals(ALL) || namespace.equals(row.key().namespace())))
                .mapToLong(row -> linksBytes(row.value().content()))
                .sum());
    }

    /// Returns by how many bytes the owners and finalizers of an object exceed
    /// [#USUAL_LINKS_BYTES].
    private static long linksBytes(ObjectContent content) {
        try (JsonParser parser = ObjectJson.MAPPER.createParser(content.json().array())) {
            var filtered = new FilteringParserDelegate(parser, METADATA, TokenFilter.Inclusion.ONLY_INCLUDE_ALL, false);
            if (!(ObjectJson.MAPPER.readTree(filtered) instanceof JsonNode metadata)) {
                return 0;
            }
            JsonNode owners = metadata.path("ownerReferences");
            long bytes = (long) ObjectJson.MAPPER.writeValueAsBytes(owners).length
                    + ObjectJson.MAPPER.writeValueAsBytes(metadata.path("finalizers")).length;
            for (JsonNode owner : owners) {
                bytes += OWNER_BYTES + owner.path("uid").asText().length();
            }
            return Math.max(0, bytes - USUAL_LINKS_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long measureTrees(MemberObjects objects, String namespace) {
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
