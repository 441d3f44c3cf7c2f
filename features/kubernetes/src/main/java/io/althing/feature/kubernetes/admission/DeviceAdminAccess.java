package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Lets a new ResourceClaim or ResourceClaimTemplate ask for administrative access to devices only
/// if a label of its namespace allows that. Updates need no check, because the spec is immutable.
public record DeviceAdminAccess(LocalObjects objects) implements Admission {
    static final String LABEL = "resource.kubernetes.io/admin-access";
    private static final Map<String, String> REQUESTS = Map.of(
            "resourceclaims.resource.k8s.io", "spec.devices.requests",
            "resourceclaimtemplates.resource.k8s.io", "spec.spec.devices.requests");

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        String path = REQUESTS.get(write.type().qualifiedPlural());
        if (path != null && write.operation() == ObjectWrite.Operation.CREATE) {
            JsonNode requests = object.at("/" + path.replace('.', '/'));
            for (int i = 0; i < requests.size(); i++) {
                if (requests.path(i).at("/exactly/adminAccess").asBoolean() && !isAllowed(write)) {
                    FieldError error = FieldError.forbidden(
                            path + "[" + i + "].exactly.adminAccess",
                            "admin access to devices requires the `" + LABEL
                                    + ": true` label on the containing namespace");
                    throw ApiStatusException.invalid(write.type(), write.key().name(), List.of(error));
                }
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    private boolean isAllowed(ObjectWrite write) {
        return objects.find(ApiResource.NAMESPACES, "", write.key().namespace())
                .filter(each -> "true".equals(Metadata.labels(each).get(LABEL)))
                .isPresent();
    }
}
