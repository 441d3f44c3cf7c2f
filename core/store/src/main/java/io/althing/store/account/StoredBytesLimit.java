package io.althing.store.account;

import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserPermissions;
import io.althing.store.data.Limit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces the limit on a user's stored bytes. It charges what a command writes to the command's
/// user, and rolls the command back if the user then exceeds the limit.
public final class StoredBytesLimit {
    /// Some commands are allowed even while the store is full, yet can add data such as sessions,
    /// consumer groups and dead letters. So that a user can finish its work, these commands may
    /// exceed the user's limit, up to twice the limit plus this reserve.
    @Limit(
            of = "old versions, sessions, consumers and open transactions beyond twice a user's stored-bytes",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES)
    static final long RESERVE_BYTES = 1 << 20;

    private final PendingAccounts accounts;
    private final Supplier<Runnable> savepoints;

    /// Creates the limit check.
    ///
    /// @param savepoints creates a savepoint: an action that rolls back all later changes of the
    ///     current command
    public StoredBytesLimit(PendingAccounts accounts, Supplier<Runnable> savepoints) {
        this.accounts = accounts;
        this.savepoints = savepoints;
    }

    /// Returns whether a user's current data and old versions together leave no space for more.
    /// Old versions have the same limit as the data that a full store accepts.
    ///
    /// @param limit the user's limit, or [UserLimits#UNLIMITED]
    public static boolean isExceededWithOldVersions(long limit, long storedBytes, long oldBytes) {
        return limit != UserLimits.UNLIMITED && (storedBytes + oldBytes - RESERVE_BYTES) / 2 > limit;
    }

    /// Runs a change on behalf of a user. Returns its result, or null if the change was rolled back
    /// because of the limit. The caller must still end the command.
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
        // A command that ends a lease always fits, because the end of a session can add more than it deletes, such
        // as Consul's lock delays.
        boolean fits = takesSpace
                ? after.storedBytes <= limit
                : (after.storedBytes - RESERVE_BYTES) / 2 <= limit || after.leases < before.leases;
        // A command that frees space overall is applied, even if keys of other users move to this user's account.
        if (fits || after.storedBytes <= before.storedBytes || accounts.totalBytes < allBefore) {
            return result;
        }
        savepoint.run();
        accounts.countRefusal(account);
        return null;
    }
}
