package io.althing.feature.coordination.service;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.node.Member;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;

/// Whether the caller of a renewal may learn that a lease exists.
public enum LeaseVisibility {
    VISIBLE,

    /// The caller must get the response for an absent lease.
    CONCEALED,

    /// This member lacks the lease. It may be so new that only the leader has it, and may be the caller's
    /// or that of another team. So the member must catch up. If it then still lacks the lease, the lease
    /// is absent.
    UNKNOWN;

    /// Decides from this member's state. This method reads the store.
    ///
    /// @param isConcealed the result of the authorizer's `isLeaseConcealed`, which does not know the user
    ///     of a session
    public static LeaseVisibility of(Member member, Caller caller, long lease, boolean isConcealed) {
        if (!isConcealed) {
            return VISIBLE;
        }
        KeyspaceView keys = member.store().keys(CoordinationModule.NUMBER);
        if (!keys.hasLease(lease)) {
            return UNKNOWN;
        }
        return Objects.equals(new CoordinationQueries(keys).userOf(lease), caller.user()) ? VISIBLE : CONCEALED;
    }

    /// Returns the id with which to look up a lease. Unless the lease is visible, it is 0, which no lease has.
    public long idOf(long lease) {
        return this == VISIBLE ? lease : 0;
    }
}
