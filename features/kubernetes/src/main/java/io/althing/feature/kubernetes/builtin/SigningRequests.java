package io.althing.feature.kubernetes.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.builtin.defaults.KindDefaults;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The rules for the status of a CertificateSigningRequest. The subresource `approval` writes the
/// decision, which is final. The subresource `status` writes the certificate, once.
final class SigningRequests {
    private static final List<String> DECISIONS = List.of("Approved", "Denied");
    private static final List<String> FINAL_TYPES = List.of("Approved", "Denied", "Failed");
    private static final String CONDITIONS = "status.conditions";

    private SigningRequests() {}

    /// Restores the parts of the status that the subresource may not change, and adds missing times.
    static void prepare(ObjectWrite write, JsonNode old, ObjectNode request) {
        ObjectNode status = request.withObjectProperty("status");
        boolean isApproval = write.subresource().equals("approval");
        if (isApproval) {
            status.remove("certificate");
            KindDefaults.fill(status, "certificate", old.at("/status/certificate"));
        }
        for (JsonNode each : status.path("conditions")) {
            ObjectNode condition = (ObjectNode) each;
            String type = condition.path("type").asText();
            JsonNode before = find(old, type).orElse(MissingNode.getInstance());
            if (!isApproval && DECISIONS.contains(type) && before instanceof ObjectNode decision) {
                condition.removeAll().setAll(decision);
            }
            for (String time : List.of("lastUpdateTime", "lastTransitionTime")) {
                if (!condition.hasNonNull(time)) {
                    condition.put(time, before.path(time).asText(Timestamps.seconds(write.nowMillis())));
                }
            }
        }
    }

    static List<FieldError> errors(ObjectWrite write, JsonNode old, ObjectNode request) {
        ObjectField status = ObjectField.root(request, old).get("status");
        Set<String> types = new HashSet<>();
        for (ObjectField condition : status.get("conditions").items()) {
            ObjectField type = condition.get("type");
            type.require();
            type.unique(types);
            if (FINAL_TYPES.contains(type.text())) {
                condition.get("status").oneOf("True");
            } else {
                condition.get("status").oneOf("False", "True", "Unknown");
            }
        }
        if (types.containsAll(DECISIONS)) {
            status.add(
                    FieldError.invalid(CONDITIONS, "Denied", "Approved and Denied conditions are mutually exclusive"));
        }
        for (String type : FINAL_TYPES) {
            boolean wasPresent = find(old, type).isPresent();
            if (wasPresent && !types.contains(type)) {
                status.add(FieldError.forbidden(CONDITIONS, "updates may not remove a condition of type " + type));
            } else if (!wasPresent
                    && types.contains(type)
                    && DECISIONS.contains(type)
                    && write.subresource().equals("status")) {
                status.add(FieldError.forbidden(
                        CONDITIONS,
                        "updates may not add a condition of type " + type + "; use `kubectl certificate`, which"
                                + " writes the subresource approval"));
            }
        }
        ObjectField certificate = status.get("certificate");
        if (certificate.isChanged() && ObjectField.isSet(certificate.old())) {
            certificate.forbid("updates may not modify existing certificate content");
        }
        return status.errors();
    }

    private static Optional<JsonNode> find(JsonNode request, String type) {
        return ObjectJson.stream(request.at("/status/conditions"))
                .filter(each -> each.path("type").asText().equals(type))
                .findFirst();
    }
}
