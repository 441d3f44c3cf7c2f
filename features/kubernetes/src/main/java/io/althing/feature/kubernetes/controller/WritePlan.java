package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectMemory;
import java.util.ArrayList;
import java.util.List;

/// The writes and Events that a reconciler has decided on, as data, so that the decision can be a
/// pure function. [ReconcilerContext#run] executes the steps in order, until one fails.
public final class WritePlan {
    public sealed interface Step {}

    public record Create(ApiResource type, ObjectNode object) implements Step {}

    /// Updates an object or its subresource. The step fails if the object has changed since it was
    /// read.
    public record Update(ApiResource type, ObjectNode object, String subresource) implements Step {}

    /// Deletes an object, and its dependents in the background. The step fails if the object has
    /// changed since it was read.
    public record Delete(ApiResource type, ObjectNode object) implements Step {}

    /// Records an Event about the reconciled object.
    public record Report(boolean isWarning, String reason, String message) implements Step {}

    private final List<Step> steps = new ArrayList<>();
    private final long bytesMax;
    private long bytes;
    private long dueMillis = Long.MAX_VALUE;

    /// Creates a plan without a limit, for a few writes.
    public WritePlan() {
        this.bytesMax = Long.MAX_VALUE;
    }

    /// Creates a plan whose objects may take [ObjectLookup#gatherBytesMax]. Use it if users choose
    /// both the number and the size of the objects. A step that exceeds the limit throws
    /// [ObjectLookup.TooManyObjectsException], so add each object as soon as it is built.
    public WritePlan(ObjectLookup objects) {
        this(objects.gatherBytesMax());
    }

    /// Works like [#WritePlan(ObjectLookup)], with another limit.
    public WritePlan(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public WritePlan create(ApiResource type, ObjectNode object) {
        return add(new Create(type, counted(object)));
    }

    public WritePlan update(ApiResource type, ObjectNode object) {
        return update(type, object, "");
    }

    public WritePlan update(ApiResource type, ObjectNode object, String subresource) {
        return add(new Update(type, counted(object), subresource));
    }

    /// Adds a step that writes a status, unless the object already has that status.
    public WritePlan status(ApiResource type, ObjectNode object, ObjectNode status) {
        return status.equals(object.path("status"))
                ? this
                : add(new Update(type, object.deepCopy().set("status", status), "status"));
    }

    public WritePlan delete(ApiResource type, ObjectNode object) {
        return add(new Delete(type, object));
    }

    public WritePlan normal(String reason, String message) {
        return add(new Report(false, reason, message));
    }

    public WritePlan warning(String reason, String message) {
        return add(new Report(true, reason, message));
    }

    /// Requests another reconcile at the given time, in milliseconds since 1970. Of several
    /// requests, the earliest wins.
    public WritePlan againAt(long millis) {
        dueMillis = Math.min(dueMillis, millis);
        return this;
    }

    private ObjectNode counted(ObjectNode object) {
        bytes += ObjectMemory.of(object);
        if (bytes > bytesMax) {
            throw new ObjectLookup.TooManyObjectsException("the object is not reconciled, because the "
                    + object.path("kind").asText() + "s to write take more than " + (bytesMax >> 20)
                    + " MiB of memory: make them fewer or smaller, or give the members more heap");
        }
        return object;
    }

    private WritePlan add(Step step) {
        steps.add(step);
        return this;
    }

    public List<Step> steps() {
        return steps;
    }

    /// Returns the time of the next requested reconcile, or [Long#MAX_VALUE] if none was requested.
    public long dueMillis() {
        return dueMillis;
    }
}
