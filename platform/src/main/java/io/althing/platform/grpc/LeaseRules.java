package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.store.StoreView;
import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.share.FairShares;

/// Enforces the limits on the TTL and the number of leases, for all protocols.
public final class LeaseRules {
    @Limit(of = "time to live of a lease", per = Limit.Per.REQUEST, unit = Limit.Unit.SECONDS)
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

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

    /// Returns whether this member refuses further leases for a caller, by the rule of
    /// [FairShares]. The last sixteenth of the pool is kept for the timers of features. This is
    /// checked before a request is proposed and not at apply, because members may have different
    /// heaps.
    public static boolean isFull(Member member, Caller caller) {
        MemoryPool pool = member.memory(HeapShare.LEASES);
        StoreView store = member.store();
        long own = caller.user() instanceof String user
                ? store.account(User.account(store.auth().payerOf(user))).leases
                : 0;
        boolean isFull = FairShares.isReached(
                pool.capacityBytes() / 16 * 15, store.memoryBytes(), own * PendingAccounts.LEASE_BYTES);
        if (isFull) {
            pool.countRefusal();
        }
        return isFull;
    }
}
