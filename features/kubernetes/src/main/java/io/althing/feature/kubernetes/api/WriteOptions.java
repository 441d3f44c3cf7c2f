package io.althing.feature.kubernetes.api;

import java.util.function.Consumer;

/// The options of a create, an update or a patch.
///
/// @param subresource the subresource to write, such as `status` or `scale`; empty for the object
///     itself
/// @param isForced whether server-side apply takes over conflicting fields from other managers
/// @param warnings receives the texts for the response header `Warning`
public record WriteOptions(
        String subresource,
        String fieldManager,
        FieldValidation fieldValidation,
        boolean isDryRun,
        boolean isForced,
        Consumer<String> warnings) {
    /// How a write treats a field that the schema does not declare: drop it, drop it with a
    /// warning, or fail.
    public enum FieldValidation {
        IGNORE,
        WARN,
        STRICT
    }

    public static WriteOptions by(String fieldManager) {
        return new WriteOptions("", fieldManager, FieldValidation.STRICT, false, false, _ -> {});
    }

    public WriteOptions of(String subresource) {
        return new WriteOptions(subresource, fieldManager, fieldValidation, isDryRun, isForced, warnings);
    }
}
