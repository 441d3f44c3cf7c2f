package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// Protects the labels that restrict what a namespace admits. A permission within a namespace also
/// covers its Namespace object, so the users whom the labels restrict could otherwise remove them.
/// Such users may make the labels stricter. To weaken them, a user needs a cluster-wide permission.
///
/// The same holds for deleting such a namespace, also through an owner that does not exist, because
/// `ctl team update` would create it again without its labels.
public record NamespaceRestrictions(Authorization authorization) implements Admission {
    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        if (write.type().equals(ApiResource.NAMESPACES) && write.old() instanceof ObjectNode old) {
            Map<String, String> before = Metadata.labels(old);
            Map<String, String> after = Metadata.labels(object);
            boolean mayDelete = write.operation() == ObjectWrite.Operation.DELETE
                    || !Metadata.ownerReferences(old).equals(Metadata.ownerReferences(object));
            for (String mode : SecurityLevel.MODES) {
                SecurityLevel level = SecurityLevel.of(before, mode);
                if (mayDelete && !level.isPrivileged()) {
                    requireClusterWideRight(
                            write, "delete a namespace with a Pod Security label, or change its owners");
                }
                if (SecurityLevel.of(after, mode).isWeakerThan(level)) {
                    requireClusterWideRight(
                            write, "weaken the Pod Security level \"" + level + "\" of the mode " + mode);
                }
            }
            if ("true".equals(after.get(DeviceAdminAccess.LABEL))
                    && !"true".equals(before.get(DeviceAdminAccess.LABEL))) {
                requireClusterWideRight(write, "set the label " + DeviceAdminAccess.LABEL);
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    private void requireClusterWideRight(ObjectWrite write, String change) {
        if (Stream.of("update", "patch")
                .map(verb -> AccessRequest.of(
                        verb, ApiResource.NAMESPACES, "", write.key().name()))
                .noneMatch(request -> authorization.allows(write.user(), request))) {
            throw write.forbidden("User \"" + write.user().name() + "\" cannot " + change
                    + ". Leave it as it is, or ask a user who may update all namespaces");
        }
    }
}
