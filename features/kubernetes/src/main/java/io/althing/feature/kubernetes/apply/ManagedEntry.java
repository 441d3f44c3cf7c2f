package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.Comparator;
import java.util.List;

/// One entry of `metadata.managedFields`.
///
/// @param time the time of the write in RFC 3339 and UTC, so that sorting the texts sorts by time;
///     empty for none
record ManagedEntry(
        String manager, boolean isApply, String apiVersion, String subresource, String time, FieldSet fields) {
    static final Comparator<ManagedEntry> ORDER = Comparator.comparing(ManagedEntry::operation)
            .thenComparing(ManagedEntry::time)
            .thenComparing(ManagedEntry::manager)
            .thenComparing(ManagedEntry::apiVersion)
            .thenComparing(ManagedEntry::subresource);

    static ManagedEntry fromJson(JsonNode entry) {
        return new ManagedEntry(
                entry.path("manager").asText(""),
                entry.path("operation").asText().equals("Apply"),
                entry.path("apiVersion").asText(),
                entry.path("subresource").asText(""),
                entry.path("time").asText(""),
                FieldSet.fromJson(entry.path("fieldsV1")));
    }

    static boolean isWellFormed(JsonNode entry) {
        return List.of("Apply", "Update").contains(entry.path("operation").asText())
                && !entry.path("apiVersion").asText("").isEmpty()
                && entry.path("fieldsType").asText().equals("FieldsV1")
                && (!entry.has("fieldsV1") || FieldSet.isWellFormed(entry.get("fieldsV1")));
    }

    String operation() {
        return isApply ? "Apply" : "Update";
    }

    /// Returns the key that identifies this entry. A manager has one `Apply` entry for all API
    /// versions, but one `Update` entry for each version. The keys sort in the order in which
    /// Kubernetes lists conflicts.
    String identity() {
        return manager + "\0" + operation() + "\0" + (isApply ? "" : apiVersion) + "\0" + subresource + "~";
    }

    ManagedEntry with(FieldSet others) {
        return new ManagedEntry(manager, isApply, apiVersion, subresource, time, others);
    }

    ManagedEntry at(String otherTime) {
        return new ManagedEntry(manager, isApply, apiVersion, subresource, otherTime, fields);
    }

    /// Returns the description of the manager for a conflict message.
    String describe() {
        return FieldStep.quoted(manager)
                + (subresource.isEmpty() ? "" : " with subresource " + FieldStep.quoted(subresource))
                + (isApply ? "" : " using " + apiVersion);
    }

    ObjectNode toJson() {
        ObjectNode entry = ObjectJson.object();
        if (!manager.isEmpty()) {
            entry.put("manager", manager);
        }
        entry.put("operation", operation()).put("apiVersion", apiVersion);
        if (!time.isEmpty()) {
            entry.put("time", time);
        }
        entry.put("fieldsType", "FieldsV1").set("fieldsV1", fields.toJson());
        return subresource.isEmpty() ? entry : entry.put("subresource", subresource);
    }
}
