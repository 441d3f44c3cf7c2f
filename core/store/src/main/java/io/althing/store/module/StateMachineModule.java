package io.althing.store.module;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;

/// A replicated state machine on a keyspace of its own.
///
/// Deterministic: the result depends only on the request and the keyspace, as every member must
/// reach the same state. No clock, no randomness, no I/O, no order of a hash table, and no state in
/// fields.
public interface StateMachineModule {
    /// Identifies the module and its keyspace in the log and on disk, so it never changes: 1 to
    /// 255. Numbers below 128 are for modules of this repository.
    int number();

    /// For logs, metrics and errors: lower case, without spaces.
    String name();

    default KeyspaceOptions keyspaceOptions() {
        return KeyspaceOptions.ON_DISK;
    }

    /// The feature level that the cluster must use before this request is accepted: the first one at
    /// which all members know everything that the request contains.
    default int featureLevel(Command.ModuleRequest request) {
        return FeatureLevel.FIRST;
    }

    /// How urgent the request is. The member lowers the class of a large request by itself. Called on
    /// any thread, before the request is proposed.
    default WorkClass workClass(Command.ModuleRequest request) {
        return WorkClass.ORDINARY;
    }

    /// Returns how large a request may be even if the member's limit for commands is lower: for clients that
    /// cannot split what they send. At most 10 MiB.
    default int guaranteedRequestBytes() {
        return 0;
    }

    /// Applies a request, or refuses it: the response says why, and nothing has changed. After
    /// an exception the store takes the changes back, refuses the request and reports a defect.
    ///
    /// @throws io.althing.store.data.UnreadableDataException if this version does not know the
    ///     request: the member stops, as it would reach another state than the others
    ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys);

    /// Returns whether a request of root is background work, which is never refused for its budget. If it
    /// exceeds the budget, it is taken back and applied again while
    /// [io.althing.store.data.WorkBudget#isSpent] tells it to do the least that it can.
    default boolean isOfController(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        return false;
    }

    /// Called in the revision in which a lease ends, before the store deletes the keys that are
    /// still attached to it: see [KeyspaceView#leaseKeys]. The lease itself does not exist any
    /// more. After an exception the changes of this call are taken back, and the lease still ends.
    ///
    /// @param isExpiry whether the lease expired, rather than being revoked
    default void leaseEnded(long lease, boolean isExpiry, Workspace keys) {}

    /// What a caller must be allowed to do for this request, while authentication is on. By default
    /// to write the key of each name that the request carries.
    default List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        return RangePermission.writing(moduleRequest.names());
    }

    /// The same, for a module that has to look up what a request changes.
    ///
    /// @param keys before the request
    default List<RangePermission> permissions(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        return permissions(moduleRequest);
    }

    /// Whether the roles of a user give it one of the permissions that a request needs. A module whose
    /// names form a tree may accept other ranges, too.
    default boolean isGranted(RangePermission needed, UserPermissions granted) {
        return granted.includes(needed);
    }

    /// The names that a caller must be allowed to write to end this lease. By default the keys
    /// attached to it.
    default List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return keys.leaseKeys(lease);
    }

    /// For tests: checks what must hold between the keys of every state.
    ///
    /// @throws IllegalStateException that names what does not hold
    default void checkInvariants(KeyspaceView keys) {}
}
