package io.althing.feature.kubernetes.api;

import java.util.function.Consumer;

/// The options of a creation, an update or a patch.
///
/// @param subresource such as `status` or `scale`; empty for the object itself
/// @param isForced whether server-side apply takes fields from other managers
/// @param warnings takes texts for the header `Warning`
public record WriteOptions(
        String subresource,
        String fieldManager,
        FieldValidation fieldValidation,
        boolean isDryRun,
        boolean isForced,
        Consumer<String> warnings) {
    /// What happens with a field that the schema does not have.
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
