package io.althing.feature.kubernetes.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.module.ClusterTime;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives one [ObjectReconciler] access to the objects, the API, its work queue and Events. Use it
/// only on the controllers' thread. All its futures complete on that thread.
public final class ReconcilerContext {
    /// A shorter rest is not worth its delay.
    private static final long REST_MILLIS_MIN = 20;

    final KeyedWork work;
    private final String name;
    private final ControllerContext platform;
    private final StoredObjects stored;
    private final ObjectApi api;
    private final EventRecorder events;

    ReconcilerContext(
            String name, ControllerContext platform, StoredObjects stored, ObjectApi api, EventRecorder events) {
        this.work = new KeyedWork(platform::ownerOf);
        this.name = name;
        this.platform = platform;
        this.stored = stored;
        this.api = api;
        this.events = events;
    }

    public ControllerContext platform() {
        return platform;
    }

    public StoredObjects stored() {
        return stored;
    }

    /// Limits the size of the work queue. A reconciler must call this in its constructor if it
    /// enqueues keys of kinds whose number no quota limits.
    ///
    /// @param allKeys returns a lazy stream of all keys that may need work. It is called at the
    ///     start of a term, and after keys did not fit into the queue
    public void limitQueue(Supplier<Stream<ObjectKey>> allKeys) {
        work.limit(platform.provided(ControllerSettings.class).queueKeysMax(), allKeys);
    }

    /// Enqueues all keys that were given to [#limitQueue], as fast as they are reconciled.
    public void sweepAgain() {
        work.sweepAgain();
        platform.wake();
    }

    /// Enqueues keys until the queue is full. See [#limitQueue] for the remaining keys.
    public void enqueueAll(Stream<ObjectKey> keys) {
        if (!keys.allMatch(work::add)) {
            work.sweepAgain();
        }
        platform.wake();
    }

    /// Returns the API, with all permissions. A write is rejected once another member is the
    /// leader. The future of a write completes when [#stored] contains the write.
    public ObjectApi api() {
        return api;
    }

    /// Returns options with this reconciler as the field manager.
    public WriteOptions options() {
        return new WriteOptions("", "althing-" + name, WriteOptions.FieldValidation.IGNORE, false, false, _ -> {});
    }

    /// Returns the cluster's date, in milliseconds since 1970.
    public long nowMillis() {
        return platform.dateMillis();
    }

    /// Returns the time with which to measure a period that began at a timestamp of an object. A
    /// jump of the clocks does not shorten such a period.
    public ClusterTime time() {
        return platform.time();
    }

    public void enqueue(ObjectKey key) {
        work.add(key);
        platform.wake();
    }

    /// Enqueues a key after a delay. If the key is reconciled sooner, this request is cancelled, so
    /// every reconcile must request its delay again.
    public void enqueueAfter(ObjectKey key, long delayMillis) {
        work.addAt(key, nowMillis() + delayMillis);
        platform.wake();
    }

    /// Delays the next reconcile of a key, whatever changes in the meantime. Call it at the end of
    /// an expensive reconcile, so that one object cannot occupy the controllers' thread. The time
    /// must be computed from sizes and not measured, because the simulator runs reconcilers too.
    public void rest(ObjectKey key, long millis) {
        if (millis >= REST_MILLIS_MIN) {
            work.rest(key, nowMillis() + millis);
        }
    }

    /// Enqueues the controlling owner of an object, if that owner is of the given kind.
    public void enqueueController(@Nullable JsonNode object, ApiResource type) {
        ObjectKey owner = object == null
                ? null
                : stored.keyOfUid(Owners.controllerOf(object).path("uid").asText());
        if (owner != null && type.isKindOf(owner)) {
            enqueue(owner);
        }
    }

    /// Records an Event of the type `Normal` about an object. The Event is dropped if it exceeds
    /// the rate limit.
    public void normal(JsonNode object, String reason, String message) {
        events.record(name, object, "Normal", reason, message);
    }

    public void warning(JsonNode object, String reason, String message) {
        events.record(name, object, "Warning", reason, message);
    }

    /// Deletes an object. The deletion fails if the object has changed since it was read.
    ///
    /// @param options the `DeleteOptions`; this method adds preconditions to them
    public CompletableFuture<?> delete(ApiResource type, JsonNode object, ObjectNode options) {
        options.putObject("preconditions")
                .put("uid", Metadata.uid(object))
                .put("resourceVersion", Long.toString(Metadata.revision(object)));
        return api.delete(type, Metadata.namespace(object), Metadata.name(object), options, options());
    }

    /// Returns the resource type for a key. It prefers the stored version, if that version is
    /// served.
    ///
    /// @throws ApiStatusException if no version is served
    public ApiResource typeOf(ObjectKey key) {
        return servedTypeOf(key)
                .orElseThrow(() -> ApiStatusException.badRequest(
                        "no version of " + key.plural() + "." + key.group() + " is served"));
    }

    /// Returns the same type as [#typeOf], or an empty result if no version is served.
    public Optional<ApiResource> servedTypeOf(ObjectKey key) {
        return api.resources().stream()
                .filter(each -> each.type().isKindOf(key))
                .min(Comparator.comparing(each -> !each.type().equals(each.storedType())))
                .map(Resource::type);
    }

    /// Executes the steps of a plan in order, until one fails. If a write is rejected, a warning
    /// Event is recorded for the object.
    public CompletableFuture<?> run(ObjectKey key, JsonNode object, WritePlan plan) {
        if (plan.dueMillis() != Long.MAX_VALUE) {
            work.addAt(key, plan.dueMillis());
        }
        CompletableFuture<?> last = completedFuture(null);
        for (WritePlan.Step step : plan.steps()) {
            last = last.thenCompose(_ -> take(step, object));
        }
        return last;
    }

    private CompletableFuture<?> take(WritePlan.Step step, JsonNode subject) {
        return switch (step) {
            case WritePlan.Create(var type, var object) ->
                reported(api.create(type, object, options()), subject, "FailedCreate");
            case WritePlan.Update(var type, var object, var subresource) ->
                reported(api.update(type, object, options().of(subresource)), subject, "FailedUpdate");
            case WritePlan.Delete(var type, var object) ->
                reported(
                        delete(type, object, ObjectJson.object().put("propagationPolicy", "Background")),
                        subject,
                        "FailedDelete");
            case WritePlan.Report(boolean isWarning, var reason, var message) -> {
                events.record(name, subject, isWarning ? "Warning" : "Normal", reason, message);
                yield completedFuture(null);
            }
        };
    }

    private CompletableFuture<?> reported(CompletableFuture<?> write, JsonNode subject, String reason) {
        return write.whenComplete((_, failure) -> {
            if (failure != null && WriteFailures.isRefusal(failure)) {
                warning(subject, reason, WriteFailures.message(failure));
            }
        });
    }
}
