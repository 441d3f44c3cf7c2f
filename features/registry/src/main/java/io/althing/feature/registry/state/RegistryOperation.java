package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.encoding.Validated;
import java.util.List;

/// One change of the registry. Conditions compare the change revision: [#ANY] for none, 0 if nothing
/// may be registered yet.
public sealed interface RegistryOperation {
    long ANY = -1;

    /// Registers a node, or replaces its description.
    record PutNode(Node node, long ifRevision) implements RegistryOperation {}

    /// Removes a node with its instances and checks.
    record DeleteNode(String node, long ifRevision) implements RegistryOperation {}

    /// Registers an instance, or replaces its description. The node must exist. See [OverrideState]
    /// for its state.
    ///
    /// @param lease the instance is removed when it ends; 0 for a permanent one
    record PutInstance(Instance instance, InstanceState state, long lease, long ifRevision)
            implements RegistryOperation {}

    /// Removes an instance with its checks.
    record DeleteInstance(InstanceId instance, long ifRevision) implements RegistryOperation {}

    /// Removes an instance if it has this lease. One that another owner has registered since counts
    /// as missing.
    record DeleteOwnInstance(InstanceId instance, long lease) implements RegistryOperation {}

    /// Sets the state as the owner of the instance. See [OverrideState].
    record SetState(InstanceId instance, InstanceState state) implements RegistryOperation {}

    /// Sets the state as an operator. DRAINING and DOWN then replace every state that the owner
    /// registers or sets, except DRAINING. That ends when an operator sets another state, when the
    /// instance or its node is deleted or its lease revoked, or an hour after the instance was lost.
    record OverrideState(InstanceId instance, InstanceState state) implements RegistryOperation {}

    /// Ends the lease of an owner that has disconnected without removing its instances. They are
    /// removed at once, and keep the states of [OverrideState], as the owner may return.
    record LoseOwner(long lease) implements RegistryOperation {}

    /// Registers a check, or replaces it. The node must exist, and the instance if the check has one.
    record PutCheck(Check check, long ifRevision) implements RegistryOperation {}

    record DeleteCheck(CheckId check, long ifRevision) implements RegistryOperation {}

    /// Reports the result of a check. For one of the kind [CheckKind#TTL] its time begins anew. If
    /// nothing but the time would change, renew [RegistryView#ttlLease] instead: that needs no log
    /// entry.
    record ReportHealth(CheckId check, Health health, String output) implements RegistryOperation {}

    /// Ends a lease as soon as one of these checks is critical or removed, or the node is removed.
    ///
    /// @param checks of the node, or of its instances; all must exist and none be critical
    record LinkLease(long lease, String node, List<String> checks) implements RegistryOperation {
        public LinkLease {
            checks = List.copyOf(checks);
        }
    }

    /// Notes that a member runs health checks until the lease ends.
    ///
    /// @param member its id
    record RunChecks(long member, long lease) implements RegistryOperation, Validated {
        @Override
        public void validate() {
            if (lease == 0) {
                throw new IllegalArgumentException("a member that runs checks needs a lease");
            }
        }
    }

    /// Notes that all subscribers of a member know that an instance is draining.
    ///
    /// @param member its id
    record ConfirmDrain(InstanceId instance, long member) implements RegistryOperation {}
}
