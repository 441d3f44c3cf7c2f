package io.althing.store.account;

import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserPermissions;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Charges what a command writes to its user, and takes the command back if the user then stores more
/// than its limit.
public final class StoredBytesLimit {
    private final PendingAccounts accounts;
    private final Supplier<Runnable> savepoints;
    private final LongSupplier liveBytes;

    /// @param savepoints returns what takes back all later changes of the command under way
    /// @param liveBytes returns the bytes of all keyspaces
    public StoredBytesLimit(PendingAccounts accounts, Supplier<Runnable> savepoints, LongSupplier liveBytes) {
        this.accounts = accounts;
        this.savepoints = savepoints;
        this.liveBytes = liveBytes;
    }

    /// Returns the result of the change, or null if the limit refuses it. Does not end the command.
    ///
    /// @param takesSpace false for a command that is applied whatever is stored
    public <T> @Nullable T apply(UserPermissions user, boolean takesSpace, Supplier<T> change) {
        long limit = user.limits().get(UserLimit.STORED_BYTES);
        accounts.writer = user.account();
        try {
            return limit == UserLimits.UNLIMITED || !takesSpace ? change.get() : within(user.account(), limit, change);
        } finally {
            accounts.writer = 0;
        }
    }

    private <T> @Nullable T within(long account, long limit, Supplier<T> change) {
        var savepoint = savepoints.get();
        long ownBefore = accounts.get(account).storedBytes;
        long allBefore = liveBytes.getAsLong();
        T result = change.get();
        long ownAfter = accounts.get(account).storedBytes;
        // A command that frees space is applied, even if it takes keys over from other users.
        if (ownAfter <= limit || ownAfter <= ownBefore || liveBytes.getAsLong() < allBefore) {
            return result;
        }
        savepoint.run();
        accounts.countRefusal(account);
        return null;
    }
}
