package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;

/// Rules for the leases of all protocols: their TTL and their number.
public final class LeaseRules {
    @Limit(of = "time to live of a lease", unit = Limit.Unit.SECONDS)
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    /// All members keep all leases in memory, and the leader their timers: a third of the heap.
    /// Checked here and not when the log is applied, because the heaps of members may differ.
    private static final long LEASES_MAX = Runtime.getRuntime().maxMemory() / 3 / 512;

    private LeaseRules() {}

    /// Returns the command that grants a lease. It lasts at least 1.5 election timeouts, or every
    /// change of leader would end it.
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

    /// Whether this member accepts no more leases of a caller. The last eighth is kept for users who own
    /// few, so that one user cannot keep all others from opening sessions.
    public static boolean isFull(Member member, Caller caller) {
        String user = caller.user();
        return isFull(member)
                || (user != null
                        && member.store().leaseCount() >= LEASES_MAX - LEASES_MAX / 8
                        && member.store().account(User.account(user)).leases > LEASES_MAX / 32);
    }

    /// Whether this member accepts no more leases.
    public static boolean isFull(Member member) {
        return member.store().leaseCount() >= LEASES_MAX;
    }
}
