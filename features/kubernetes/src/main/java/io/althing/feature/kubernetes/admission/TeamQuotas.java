package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Keeps a team from escaping its ResourceQuotas. A team's permissions cover all objects in its
/// namespaces, and so also the quotas that are meant to limit it. So these changes need a cluster-wide
/// permission on ResourceQuotas:
///
/// - writing a quota in a namespace of a team;
/// - deleting such a namespace while it has a quota, also through an owner that does not exist;
/// - creating a further namespace for a team whose first namespace has a quota.
public record TeamQuotas(Supplier<AuthState> auth, Authorization authorization, LocalObjects objects)
        implements Admission {
    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        if (write.type().equals(ApiResource.RESOURCE_QUOTAS)
                && auth.get().teams().ofName(write.key().namespace()) != null) {
            requireClusterWideRight(write, "change the ResourceQuotas of a team");
        } else if (write.type().equals(ApiResource.NAMESPACES)
                && auth.get().teams().ofName(write.key().name()) instanceof Team team) {
            if (!(write.old() instanceof ObjectNode old)) {
                if (hasQuota(team.name())) {
                    requireClusterWideRight(write, "create a namespace for a team that has a ResourceQuota");
                }
            } else if ((write.operation() == ObjectWrite.Operation.DELETE
                            || !Metadata.ownerReferences(old).equals(Metadata.ownerReferences(object)))
                    && hasQuota(write.key().name())) {
                requireClusterWideRight(write, "delete a namespace with a ResourceQuota, or change its owners");
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    private boolean hasQuota(String namespace) {
        return objects.scan(ApiResource.RESOURCE_QUOTAS, namespace)
                .anyMatch(quota -> !UnenforcedRules.isOnlyStored(quota));
    }

    private void requireClusterWideRight(ObjectWrite write, String change) {
        if (!authorization.allows(write.user(), AccessRequest.of("update", ApiResource.RESOURCE_QUOTAS, "", ""))) {
            throw write.forbidden("User \"" + write.user().name() + "\" cannot " + change
                    + ". Ask a user who may update the ResourceQuotas of all namespaces");
        }
    }
}
