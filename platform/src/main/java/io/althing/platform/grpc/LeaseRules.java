package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.data.HeapShare;
import io.althing.store.data.Limit;

/// Enforces the limits on the TTL and the number of leases, for all protocols.
public final class LeaseRules {
    @Limit(of = "time to live of a lease", unit = Limit.Unit.SECONDS)
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    /// The maximum number of leases: as many as fit into a third of the heap, at 512 bytes each.
    /// Every member keeps all leases in memory. The limit is checked before a request is proposed
    /// and not at apply, because members may have different heaps.
    private static final long LEASES_MAX = HeapShare.LEASE_COUNT.bytes() / 512;

    private LeaseRules() {}

    /// Returns the command that grants a lease. The TTL is raised to at least 1.5 election
    /// timeouts; otherwise every change of leader would expire the lease.
    ///
    /// @throws RequestException if the TTL is too long or there are too many leases
    public static Command.GrantLease grant(Member member, Caller caller, long id, long ttlSeconds) {
        if (ttlSeconds > TTL_SECONDS_MAX) {
            throw RequestErrors.leaseTtlTooLarge();
        }
        if (isFull(member, caller)) {
            throw RequestErrors.tooManyLeases();
        }
        long ttlSecondsMin = Math.ceilDiv(member.status().electionTimeoutMillis() * 3 / 2, 1000L);
        return Command.GrantLease.ofSeconds(id, Math.max(ttlSeconds, ttlSecondsMin));
    }

    /// Returns whether this member refuses further leases for a caller. When 7/8 of the capacity is
    /// in use, only users who own at most 1/32 of the capacity get more. So one user cannot keep
    /// all others from opening sessions.
    public static boolean isFull(Member member, Caller caller) {
        String user = caller.user();
        return isFull(member)
                || (user != null
                        && member.store().leaseCount() >= LEASES_MAX - LEASES_MAX / 8
                        && member.store().account(User.account(user)).leases > LEASES_MAX / 32);
    }

    /// Returns whether this member refuses further leases for all callers.
    public static boolean isFull(Member member) {
        return member.store().leaseCount() >= LEASES_MAX;
    }
}
