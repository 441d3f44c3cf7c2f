package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.state.ObjectVersion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Rewrites a custom object in the storage version, unless that would lose data. It converts the
/// object to the storage version and back, and compares the result. This detects pruned fields and
/// lossy conversion webhooks.
final class StorageMigration {
    private StorageMigration() {}

    static CompletableFuture<PlannedWrite> plan(WriteSteps steps) {
        WriteTarget target = steps.target();
        ObjectNode served = target.existing();
        ObjectVersion version = Objects.requireNonNull(target.version());
        ObjectNode before = ObjectJson.parseObject(steps.objects().codec().json(version, version.revision()));
        ApiResource to = target.resource().storedType();
        String apiVersion = before.path("apiVersion").asText();
        var from = new ApiResource(
                to.group(),
                apiVersion.substring(apiVersion.indexOf('/') + 1),
                to.plural(),
                to.kind(),
                to.isNamespaced());
        return convert(steps, served, to)
                .thenCompose(migrated -> convert(steps, migrated, from))
                .thenCompose(after -> {
                    Optional<ObjectField> lost = firstLoss(ObjectField.root(before.without("metadata"), after));
                    if (lost.isPresent()) {
                        throw new ApiStatusException(
                                ObjectApi.WOULD_LOSE_DATA,
                                "PreconditionFailed",
                                "storing it as " + to.version() + " would lose "
                                        + lost.get().path() + ". Add the field to " + to.version()
                                        + ", convert it with a webhook, or remove it from the object");
                    }
                    return steps.manage(steps.decode(served));
                });
    }

    private static CompletableFuture<ObjectNode> convert(WriteSteps steps, ObjectNode object, ApiResource type) {
        return steps.link()
                .await(steps.target().resource().convert(List.of(object), type))
                .thenApply(List::getFirst);
    }

    /// Returns the first value that the round trip has lost or changed. Nulls and empty collections
    /// are ignored, because they hold no data.
    ///
    /// @param field a cursor whose `node()` is the stored value, and whose `old()` is the value
    ///     after the round trip
    private static Optional<ObjectField> firstLoss(ObjectField field) {
        JsonNode value = field.node();
        if (value.isContainerNode()) {
            return Stream.concat(field.names().stream().map(field::get), field.items().stream())
                    .flatMap(each -> firstLoss(each).stream())
                    .findFirst();
        }
        boolean isKept = value.isNumber() && field.old().isNumber()
                ? value.decimalValue().compareTo(field.old().decimalValue()) == 0
                : value.isNull() || value.equals(field.old());
        return isKept ? Optional.empty() : Optional.of(field);
    }
}
