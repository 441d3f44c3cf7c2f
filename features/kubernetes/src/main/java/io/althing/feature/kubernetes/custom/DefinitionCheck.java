package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.webhook.WebhookConfigurations;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Validates a CustomResourceDefinition.
final class DefinitionCheck {
    @Limit(of = "versions of a CustomResourceDefinition", per = Limit.Per.REQUEST)
    private static final int VERSIONS_MAX = 32;

    @Limit(of = "selectableFields of one version of a CustomResourceDefinition", per = Limit.Per.REQUEST)
    private static final int SELECTABLE_MAX = 8;

    private static final List<String> COLUMN_TYPES = List.of("boolean", "date", "integer", "number", "string");

    private final JsonNode definition;
    private final JsonNode spec;
    private final List<FieldError> errors = new ArrayList<>();

    private DefinitionCheck(JsonNode definition) {
        this.definition = definition;
        this.spec = definition.path("spec");
    }

    static List<FieldError> errorsOf(JsonNode definition, @Nullable JsonNode old) {
        var check = new DefinitionCheck(definition);
        if (old == null || !old.path("spec").equals(check.spec)) {
            check.checkGroup();
            check.checkNames();
            check.checkVersions();
            check.checkConversion();
        }
        if (old != null && StatusConditions.isTrue(old.path("status"), "Established")) {
            Stream.of("/spec/scope", "/spec/names/kind")
                    .filter(each -> !old.at(each).equals(definition.at(each)))
                    .forEach(each -> check.errors.add(FieldError.invalid(
                            each.substring(1).replace('/', '.'), definition.at(each), "field is immutable")));
        }
        check.checkStoredVersions();
        return check.errors;
    }

    private void checkGroup() {
        String group = spec.path("group").asText("");
        if (!Metadata.name(definition).equals(spec.at("/names/plural").asText("") + "." + group)) {
            errors.add(FieldError.invalid(
                    "metadata.name", Metadata.name(definition), "must be spec.names.plural+\".\"+spec.group"));
        }
        if (group.isEmpty()) {
            errors.add(FieldError.required("spec.group", ""));
        } else if (!group.contains(".")
                || !NameFormat.DNS_SUBDOMAIN.errors(group).isEmpty()) {
            errors.add(FieldError.invalid("spec.group", group, "should be a domain with at least one dot"));
        } else if ((("." + group).endsWith(".k8s.io") || ("." + group).endsWith(".kubernetes.io"))
                && Metadata.annotation(definition, "api-approved.kubernetes.io").isEmpty()) {
            errors.add(FieldError.required(
                    "metadata.annotations[api-approved.kubernetes.io]",
                    "protected groups must have approval annotation \"api-approved.kubernetes.io\""));
        }
        List<String> scopes = List.of("Cluster", "Namespaced");
        if (!scopes.contains(spec.path("scope").asText(""))) {
            errors.add(FieldError.unsupported("spec.scope", spec.path("scope").asText(""), scopes));
        }
        if (spec.path("preserveUnknownFields").asBoolean()) {
            errors.add(FieldError.invalid(
                    "spec.preserveUnknownFields",
                    true,
                    "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
                            + "spec.versions[*].schema instead"));
        }
    }

    private void checkNames() {
        JsonNode names = spec.path("names");
        for (String field : List.of("plural", "singular", "kind", "listKind")) {
            String name = names.path(field).asText("");
            checkLabel(field.endsWith("ind") ? name.toLowerCase(Locale.ROOT) : name, "spec.names." + field);
        }
        for (String field : List.of("shortNames", "categories")) {
            for (int i = 0; i < names.path(field).size(); i++) {
                checkLabel(names.path(field).path(i).asText(), "spec.names." + field + "[" + i + "]");
            }
        }
        if (!names.path("kind").asText("").isEmpty() && names.path("kind").equals(names.path("listKind"))) {
            errors.add(FieldError.invalid(
                    "spec.names.listKind", names.path("listKind"), "kind and listKind may not be the same"));
        }
    }

    private void checkLabel(String name, String path) {
        if (name.isEmpty()) {
            errors.add(FieldError.required(path, ""));
        } else {
            NameFormat.DNS_1035_LABEL.errors(name).forEach(each -> errors.add(FieldError.invalid(path, name, each)));
        }
    }

    private List<String> versionNames() {
        return ObjectJson.stream(spec.path("versions"))
                .map(each -> each.path("name").asText(""))
                .toList();
    }

    private void checkVersions() {
        JsonNode versions = spec.path("versions");
        if (versions.size() > VERSIONS_MAX) {
            errors.add(FieldError.tooMany("spec.versions", versions.size(), VERSIONS_MAX));
            return;
        } else if (new HashSet<>(versionNames()).size() < versions.size()) {
            errors.add(FieldError.invalid("spec.versions", versionNames(), "must contain unique version names"));
        }
        if (ObjectJson.stream(versions)
                        .filter(each -> each.path("storage").asBoolean())
                        .count()
                != 1) {
            errors.add(FieldError.invalid(
                    "spec.versions", versionNames(), "must have exactly one version marked as storage version"));
        }
        for (int i = 0; i < versions.size(); i++) {
            JsonNode version = versions.path(i);
            String path = "spec.versions[" + i + "]";
            checkLabel(version.path("name").asText(""), path + ".name");
            JsonNode schema = version.at("/schema/openAPIV3Schema");
            if (schema.isObject()) {
                StructuralCheck.check(schema, path + ".schema.openAPIV3Schema", errors);
            } else {
                errors.add(FieldError.required(path + ".schema.openAPIV3Schema", ""));
            }
            if (version.hasNonNull("deprecationWarning")
                    && !version.path("deprecated").asBoolean()) {
                errors.add(FieldError.invalid(
                        path + ".deprecationWarning",
                        version.path("deprecationWarning"),
                        "can only be set for deprecated versions"));
            }
            checkScale(version.at("/subresources/scale"), path + ".subresources.scale.");
            checkColumns(version.path("additionalPrinterColumns"), path + ".additionalPrinterColumns");
            checkSelectable(version.path("selectableFields"), schema, path + ".selectableFields");
        }
    }

    private void checkScale(JsonNode scale, String path) {
        for (String field : scale.isObject()
                ? List.of("specReplicasPath", "statusReplicasPath", "labelSelectorPath")
                : List.<String>of()) {
            String text = scale.path(field).asText("");
            String under = field.startsWith("label") ? "spec|status" : field.replace("ReplicasPath", "");
            if (!text.matches("\\.(" + under + ")\\.[^\\[\\]]++") && !(text.isEmpty() && field.startsWith("label"))) {
                errors.add(FieldError.invalid(
                        path + field, text, "should be a json path under ." + under.replace("|", " or .")));
            }
        }
    }

    private void checkColumns(JsonNode columns, String path) {
        for (int i = 0; i < columns.size(); i++) {
            JsonNode column = columns.path(i);
            String own = path + "[" + i + "].";
            if (column.path("name").asText("").isEmpty()) {
                errors.add(FieldError.required(own + "name", ""));
            }
            if (!COLUMN_TYPES.contains(column.path("type").asText(""))) {
                errors.add(FieldError.invalid(
                        own + "type",
                        column.path("type").asText(""),
                        "must be one of " + String.join(",", COLUMN_TYPES)));
            }
            String text = column.path("jsonPath").asText("");
            try {
                if (JsonPath.parse(text).parts().isEmpty() || !text.startsWith(".")) {
                    errors.add(
                            FieldError.invalid(own + "jsonPath", text, "must be a simple json path starting with ."));
                }
            } catch (IllegalArgumentException e) {
                errors.add(FieldError.invalid(own + "jsonPath", text, String.valueOf(e.getMessage())));
            }
        }
    }

    private void checkSelectable(JsonNode fields, JsonNode schema, String path) {
        if (fields.size() > SELECTABLE_MAX) {
            errors.add(FieldError.tooMany(path, fields.size(), SELECTABLE_MAX));
        }
        for (int i = 0; i < fields.size(); i++) {
            String text = fields.path(i).path("jsonPath").asText("");
            String type = StructuralCheck.schemaAt(schema, text).path("type").asText();
            if (text.contains("[")
                    || text.startsWith(".metadata.")
                    || !Set.of("string", "boolean", "integer").contains(type)) {
                errors.add(FieldError.invalid(
                        path + "[" + i + "].jsonPath",
                        text,
                        "must point to a field of type string, boolean or integer outside of metadata and of lists"));
            }
        }
    }

    private void checkConversion() {
        JsonNode webhook = spec.at("/conversion/webhook");
        String strategy = spec.at("/conversion/strategy").asText();
        if (strategy.equals("Webhook")) {
            WebhookConfigurations.checkClientConfig(
                    webhook.path("clientConfig"), "spec.conversion.webhook.clientConfig", errors);
            WebhookConfigurations.checkReviewVersions(
                    webhook.path("conversionReviewVersions"),
                    "spec.conversion.webhook.conversionReviewVersions",
                    errors);
        } else if (!strategy.equals("None")) {
            errors.add(FieldError.unsupported("spec.conversion.strategy", strategy, List.of("None", "Webhook")));
        } else if (webhook.hasNonNull("clientConfig")) {
            errors.add(FieldError.forbidden(
                    "spec.conversion.webhook.clientConfig", "should not be set when strategy is not set to Webhook"));
        }
    }

    private void checkStoredVersions() {
        List<String> stored = ObjectJson.texts(definition.at("/status/storedVersions"));
        Set<String> names = new HashSet<>(versionNames());
        for (int i = 0; i < stored.size(); i++) {
            if (!names.contains(stored.get(i))) {
                errors.add(FieldError.invalid(
                        "status.storedVersions[" + i + "]",
                        stored.get(i),
                        "missing from spec.versions; objects may still be stored in it: keep it "
                                + "until the migration to the storage version has removed it from "
                                + "status.storedVersions"));
            }
        }
    }
}
