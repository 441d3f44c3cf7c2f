package io.althing.cli.migrate.services;

import com.google.protobuf.ByteString;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.MigrationItem;
import java.util.List;
import java.util.Map;

/// An entry in one of the two registries of a migration. It is either an instance that an
/// application has registered there, or the migration's copy of an instance of the other registry.
///
/// @param copyId for a copy, its id; for an application's instance, the id that its copy gets
/// @param location what the registry needs to find the instance again, such as its node
public record Registration(Endpoint endpoint, Description description, Role role, String copyId, String location) {
    /// Where callers reach an instance. Registrations with equal endpoints are the same instance.
    ///
    /// @param service the name that the service has in the cluster
    /// @param cluster the cluster of a Nacos instance; otherwise empty
    public record Endpoint(String service, String host, int port, String cluster) {
        @Override
        public String toString() {
            return service + " at " + host + ":" + port
                    + (cluster.isEmpty() || cluster.equals("DEFAULT") ? "" : " in the cluster " + cluster);
        }
    }

    /// What a copy must have in common with its original, besides the endpoint.
    public record Description(
            List<String> tags,
            Map<String, String> metadata,
            double weight,
            int warningWeight,
            InstanceHealth health,
            boolean isEnabled) {
        boolean getsCalls() {
            return isEnabled && health != InstanceHealth.CRITICAL;
        }
    }

    public enum Role {
        /// An application has registered the instance on this side.
        OWN,
        /// As [#OWN], but no running application would register the instance again.
        PERSISTENT,
        /// As [#OWN], but its checks fail. It may be the remainder of an application that has
        /// moved, so a healthy copy may stand beside it.
        FAILED,
        COPY,
        /// A copy that this follower must write again before it can renew it.
        STALE_COPY
    }

    boolean isCopy() {
        return role == Role.COPY || role == Role.STALE_COPY;
    }

    boolean looksLike(Registration other) {
        return endpoint.equals(other.endpoint) && description.equals(other.description);
    }

    /// Returns an item from which `migrate recover` shows the instance, but does not write it.
    MigrationItem asItem() {
        return MigrationItem.newBuilder()
                .setName(ByteString.copyFromUtf8(endpoint + ": " + description))
                .setHold(MigrationItem.Hold.OWNED)
                .build();
    }
}
