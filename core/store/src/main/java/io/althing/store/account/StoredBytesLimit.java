package io.althing.store.account;

import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserPermissions;
import io.althing.store.data.Limit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Charges what a command writes to its user, and takes the command back if the user then stores more
/// than its limit.
public final class StoredBytesLimit {
    /// Commands that are allowed while the store is full can add data too, such as sessions, consumer groups
    /// and dead letters. They go on above the limit, so that a user can finish its work, but not without end.
    @Limit(
            of = "data of sessions, consumers and open transactions beyond twice a user's stored-bytes",
            unit = Limit.Unit.BYTES)
    private static final long RESERVE_BYTES = 1 << 20;

    private final PendingAccounts accounts;
    private final Supplier<Runnable> savepoints;

    /// @param savepoints returns what takes back all later changes of the command under way
    public StoredBytesLimit(PendingAccounts accounts, Supplier<Runnable> savepoints) {
        this.accounts = accounts;
        this.savepoints = savepoints;
    }

    /// Returns the result of the change, or null if the limit refuses it. Does not end the command.
    ///
    /// @param takesSpace false for a command that is allowed while the store is full
    public <T> @Nullable T apply(UserPermissions user, boolean takesSpace, Supplier<T> change) {
        long limit = user.limits().get(UserLimit.STORED_BYTES);

        accounts.writer = user.account();
        try {
            return limit == UserLimits.UNLIMITED ? change.get() : within(limit, takesSpace, change);
        } finally {
            accounts.writer = 0;
        }
    }

    private <T> @Nullable T within(long limit, boolean takesSpace, Supplier<T> change) {
        long account = accounts.writer;
        var savepoint = savepoints.get();
        var before = accounts.get(account);
        long allBefore = accounts.totalBytes;
        T result = change.get();
        var after = accounts.get(account);
        // The end of a session can leave more behind than it deletes, such as Consul's lock delays.
        boolean fits = takesSpace
                ? after.storedBytes <= limit
                : (after.storedBytes - RESERVE_BYTES) / 2 <= limit || after.leases < before.leases;
        // A command that frees space is applied, even if it takes keys over from other users.
        if (fits || after.storedBytes <= before.storedBytes || accounts.totalBytes < allBefore) {
            return result;
        }
        savepoint.run();
        accounts.countRefusal(account);
        return null;
    }
}
