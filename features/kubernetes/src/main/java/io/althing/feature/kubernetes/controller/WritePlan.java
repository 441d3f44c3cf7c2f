package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import java.util.ArrayList;
import java.util.List;

/// What a reconciler has decided, as data, so that the decision can be a pure function.
/// [ReconcilerContext#run] takes the steps in order, until one fails.
public final class WritePlan {
    public sealed interface Step {}

    public record Create(ApiResource type, ObjectNode object) implements Step {}

    /// Fails if the object has changed since it was read.
    public record Update(ApiResource type, ObjectNode object, String subresource) implements Step {}

    /// Fails if the object has changed since it was read. Its dependents are deleted in the background.
    public record Delete(ApiResource type, ObjectNode object) implements Step {}

    /// An event about the reconciled object.
    public record Report(boolean isWarning, String reason, String message) implements Step {}

    private final List<Step> steps = new ArrayList<>();
    private long dueMillis = Long.MAX_VALUE;

    public WritePlan create(ApiResource type, ObjectNode object) {
        return add(new Create(type, object));
    }

    public WritePlan update(ApiResource type, ObjectNode object) {
        return add(new Update(type, object, ""));
    }

    /// Writes a status if it differs from the one that the object has.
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

    /// Asks for another reconcile at a time since 1970. The earliest one counts.
    public WritePlan againAt(long millis) {
        dueMillis = Math.min(dueMillis, millis);
        return this;
    }

    private WritePlan add(Step step) {
        steps.add(step);
        return this;
    }

    public List<Step> steps() {
        return steps;
    }

    /// Returns [Long#MAX_VALUE] if only a change needs another reconcile.
    public long dueMillis() {
        return dueMillis;
    }
}
