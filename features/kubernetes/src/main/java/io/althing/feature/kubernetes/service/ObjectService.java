package io.althing.feature.kubernetes.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.ObjectFaults;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.service.read.ObjectReader;
import io.althing.feature.kubernetes.service.read.OpenWatches;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.service.storage.ObjectRules;
import io.althing.feature.kubernetes.service.storage.SecretCipher;
import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.service.write.ObjectWriter;
import io.althing.feature.kubernetes.service.write.WriteCounts;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.secret.ConfiguredKeys;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.KeyspaceView;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [ObjectApis] at one member. It loads no schema and writes nothing until the first
/// request. Thread-safe.
public final class ObjectService implements ObjectApis, ObjectFaults, MetricsSource {
    @Limit(
            of = "requests to the Kubernetes API that wait for a thread at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "429 Too Many Requests; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 2_000;

    private static final List<String> MASTERS = List.of("system:masters", "system:authenticated");

    final MemberObjects objects;
    final OpenWatches watches = new OpenWatches();
    final WriteCounts writes;
    private final Function<Caller, StoreLink> clientLinks;

    /// The latest attempt to create the first objects for clients; null before the first attempt.
    @GuardedBy("this")
    private @Nullable CompletableFuture<?> firstObjects;

    /// @param clientLinks returns the link for a client's requests
    public ObjectService(MemberObjects objects, Function<Caller, StoreLink> clientLinks, MemoryPool parsedObjects) {
        this.writes = new WriteCounts(parsedObjects);
        this.objects = objects;
        this.clientLinks = clientLinks;
    }

    /// Creates the service for a real member, as opposed to a simulated one.
    public static ObjectService of(ProtocolContext context, Function<LocalObjects, ObjectRules> rules) {
        // Create the codec lazily, because the feature that provides the master keys may start later.
        var codec = new AtomicReference<@Nullable ObjectCodec>();
        Supplier<ObjectCodec> codecs = () -> Objects.requireNonNull(codec.updateAndGet(known -> known != null
                ? known
                : new ObjectCodec(new SecretCipher(
                        context.shared(ConfiguredKeys.class, _ -> new ConfiguredKeys(null))
                                .keys(),
                        new SecureRandom()))));
        ReadQueue queue = context.newRequestQueue(
                "kubernetes-requests", Math.max(2, Runtime.getRuntime().availableProcessors()), WAITING_MAX);
        var service = new ObjectService(
                new MemberObjects(context.member(), codecs, rules),
                caller -> new ClientLink(context, queue, caller, WorkScope.inherit("request for Kubernetes objects")),
                context.member().memory(HeapShare.KUBERNETES_OBJECTS));
        service.measureRegularly(context, queue);
        return service;
    }

    /// Keeps the pool of parsed objects up to date, also at a member that receives no writes. The
    /// objects are measured every minute, unless none has changed.
    private void measureRegularly(ProtocolContext context, ReadQueue queue) {
        var measuredRevision = new AtomicLong(-1);
        Runnable measure = () -> {
            long revision = context.member().store().watches(ObjectState.NUMBER).revision();
            if (measuredRevision.getAndSet(revision) != revision) {
                Background.logFailure(queue.submit(ControllerContext.MEMBER, 0, () -> writes.measureObjects(objects)));
            }
        };
        context.measureMemoryRegularly(measure);
    }

    @Override
    public ObjectApi forUser(UserInfo user) {
        return new ObjectSession(this, clientLinks.apply(user.caller()), user);
    }

    @Override
    public ObjectApi forUser(UserInfo user, AuditAction action) {
        return new ObjectSession(this, clientLinks.apply(user.caller()).recording(action), user);
    }

    @Override
    public ObjectApi forController(ControllerContext context) {
        return new ObjectSession(
                this,
                new ControllerLink(context),
                new UserInfo(ControllerContext.MEMBER, "system:kube-controller-manager", MASTERS));
    }

    /// Creates the default namespaces and roles. Concurrent clients share one attempt. A controller
    /// makes its own attempt, because its futures are abandoned when its term ends.
    synchronized CompletableFuture<?> createFirstObjects(StoreLink sender) {
        if (!sender.isClient()) {
            return FirstObjects.create(writerOfServer(sender));
        }
        if (firstObjects == null || firstObjects.isDone()) {
            // The attempt is shared, so it must not end with the scope of the client that has started it.
            firstObjects = WorkScope.ofRequest("creation of the first Kubernetes objects")
                    .run(() -> FirstObjects.create(writerOfServer(clientLinks.apply(ControllerContext.MEMBER))));
        }
        return firstObjects;
    }

    private ObjectWriter writerOfServer(StoreLink link) {
        return new ObjectWriter(
                new ObjectReader(objects, link),
                writes,
                new UserInfo(ControllerContext.MEMBER, "system:apiserver", MASTERS));
    }

    @Override
    public long memoryOf(ApiResource storedType, String namespace, String name) {
        return objects.read(keys -> ObjectTables.OBJECTS.get(keys, ObjectCodec.keyOf(storedType, namespace, name))
                        instanceof StoredObject stored
                ? ObjectCodec.memoryOf(stored.content())
                : 0L);
    }

    @Override
    public LocalObjects local() {
        return objects;
    }

    @Override
    public ObjectFaults faults() {
        return this;
    }

    @Override
    public int expireWatches() {
        return watches.expireAll();
    }

    @Override
    public void conflictOnNextWrite(Predicate<ObjectKey> keys) {
        writes.injectConflict(keys);
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        Map<String, Integer> counts = objects.read(ObjectService::countByResource);
        out.gauge("althing_kubernetes_objects", "Objects of the Kubernetes API, by resource.");
        counts.forEach((resource, count) -> out.sample(count, "resource", resource));
        out.gauge("althing_kubernetes_watches", "Clients' watches of Kubernetes objects at this member.")
                .sample(watches.count());
        out.counter("althing_kubernetes_writes_total", "Changes of Kubernetes objects that this member has proposed.")
                .sample(writes.applied());
        out.counter(
                        "althing_kubernetes_repeated_writes_total",
                        "Writes that were computed again because the state had changed.")
                .sample(writes.repeated());
        out.counter(
                        "althing_kubernetes_unencrypted_secrets_total",
                        "Writes of Secrets at this member without a master key.")
                .sample(counts.isEmpty() ? 0 : objects.codec().clearSecrets());
    }

    private static Map<String, Integer> countByResource(KeyspaceView keys) {
        var counts = new TreeMap<String, Integer>();
        for (var row = ObjectTables.OBJECTS.all().first(keys); row != null; ) {
            StoredKey key = row.key();
            var slice = ObjectTables.OBJECTS.where(key.group(), key.plural());
            counts.put(key.resource(), slice.count(keys));
            row = ObjectTables.OBJECTS.all().beyond(slice).first(keys);
        }
        return counts;
    }
}
