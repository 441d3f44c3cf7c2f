package io.althing.store.module;

import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The replicated part of a feature: a state machine that applies requests to its own keyspace.
///
/// An implementation must be deterministic, because every member must reach the same state. Its
/// results may depend only on the request and the keyspace. It must not use a clock, random
/// numbers, I/O or the iteration order of a hash table, and must not keep state in fields.
public interface StateMachineModule {
    /// Returns the number, from 1 to 255, that identifies the module and its keyspace in the log
    /// and on disk. It must never change. Numbers below 128 are reserved for the modules of this
    /// repository.
    int number();

    /// Returns the name of the module for logs, metrics and error messages, in lower case and
    /// without spaces.
    String name();

    /// Returns how long the old versions in the module's keyspace are kept. The default is enough
    /// for watchers that reconnect.
    default HistoryPolicy history() {
        return HistoryPolicy.DEFAULT;
    }

    /// Returns the account for which a request is refused if it has too many versions in a long
    /// history, or 0 if the request must pass. Called on any thread, before the request is proposed.
    ///
    /// @param caller the account of the caller; 0 for root and for controllers
    default long historyAccount(Command.ModuleRequest request, long caller, KeyspaceView keys) {
        return caller;
    }

    /// Returns whether a request keeps existing work running, as a renewal does. Such a request is
    /// refused later than others when its [#historyAccount] has too many versions.
    default boolean isUpkeep(Command.ModuleRequest request) {
        return workClass(request) == WorkClass.LIVENESS;
    }

    /// Returns the keys whose changes record their time, user and protocol, or null for none.
    default @Nullable KeyRange authoredKeys() {
        return null;
    }

    /// Returns whether the leases that the module grants for itself are sessions of clients, and
    /// not timers. The history names the end of a session as the cause of a change.
    default boolean grantsSessions() {
        return false;
    }

    /// Returns the lowest feature level at which every member understands this request. The request
    /// is accepted only once the cluster has reached that level.
    default int featureLevel(Command.ModuleRequest request) {
        return FeatureLevel.FIRST;
    }

    /// Returns the priority of the request on its way into the log. The member lowers the priority
    /// of a large request automatically. Called on any thread, before the request is proposed.
    default WorkClass workClass(Command.ModuleRequest request) {
        return WorkClass.ORDINARY;
    }

    /// Returns the request size in bytes that is always accepted, even if the member's limit for
    /// commands is lower. This is for clients that cannot split their requests. It must not exceed
    /// 10 MiB.
    default int guaranteedRequestBytes() {
        return 0;
    }

    /// Applies a request and returns the response. To refuse the request, change nothing and return
    /// a response that says why. If this method throws an exception, the store rolls the changes
    /// back, refuses the request and reports a bug.
    ///
    /// @throws io.althing.store.data.UnreadableDataException if this version does not know the
    ///     request. The member then stops, because its state would otherwise differ from that of
    ///     the other members
    ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys);

    /// Returns whether this request, sent as root, is background work of a controller. Such a
    /// request is never refused for exceeding its work budget. Instead it is rolled back and
    /// applied again, this time with [io.althing.store.data.WorkBudget#isSpent] returning true, so
    /// that it does as little as possible.
    default boolean isOfController(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        return false;
    }

    /// Called when a lease ends, within the same revision. The lease no longer exists, but its keys
    /// do (see [KeyspaceView#leaseKeys]); the store deletes them after this call. If this method
    /// throws an exception, its changes are rolled back, and the lease still ends.
    ///
    /// @param isExpiry true if the lease expired, false if it was revoked
    default void leaseEnded(long lease, boolean isExpiry, Workspace keys) {}

    /// Called at a primary within the command that raises the feature level, if the new level is at
    /// least 3. Use it to note stored data that must be converted, and do little work. The call
    /// does not come for the rise to level 2, because version 1.1 does not make it.
    ///
    /// @param keys has the new level
    default void featureLevelRaised(int oldLevel, Workspace keys) {}

    /// Returns false if the end of a lease cannot concern this module in its current state. The
    /// store then saves the call of [#leaseEnded].
    default boolean mayDependOnLeases(KeyspaceView keys) {
        return true;
    }

    /// Returns the permissions that a caller needs for this request while authentication is on. By
    /// default, the caller needs write permission for the key of each name in the request.
    default List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        return RangePermission.writing(moduleRequest.names());
    }

    /// Returns the permissions that a caller needs for this request. Override this variant if the
    /// module must read its keyspace to find out what the request affects.
    ///
    /// @param keys the keyspace before the request is applied
    default List<RangePermission> permissions(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        return permissions(moduleRequest);
    }

    /// Returns whether a user's permissions satisfy one permission that a request needs. A module
    /// whose names form a tree can override this to accept other ranges too.
    default boolean isGranted(RangePermission needed, UserPermissions granted) {
        return granted.includes(needed);
    }

    /// Returns a name such as `shop` or `shop-dev` whose team may read the audit record of this
    /// request. Override it only if the request's permissions do not show the team, because a
    /// member sends the request for a client.
    default @Nullable String auditedName(Command.ModuleRequest moduleRequest) {
        return null;
    }

    /// Returns the permissions of a role that this module has derived from its own data; see
    /// [io.althing.store.auth.DerivedRoles]. The list is empty if the module has no such role.
    default List<RangePermission> permissionsOfRole(String role, KeyspaceView keys) {
        return List.of();
    }

    /// Returns the names for which a caller needs write permission to end this lease. By default,
    /// these are the module's keys that are attached to the lease.
    default List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return keys.leaseKeys(lease);
    }

    /// Returns the space of the names from [#namesOf].
    default PermissionSpace leaseSpace() {
        return PermissionSpace.PREFIXED;
    }

    /// Checks the invariants that must hold among the module's keys in every state. Only tests and
    /// `ctl backup drill` call this.
    ///
    /// @throws IllegalStateException if an invariant is broken; the message says which
    default void checkInvariants(KeyspaceView keys) {}
}
