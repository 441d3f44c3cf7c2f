package io.althing.feature.transactions.service;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Contributes the database rows that Seata's transactions have locked to the list of all locks.
///
/// Such a lock cannot be released by force. Another transaction could then change the row, and the
/// holder's rollback would fail for good.
public final class HeldRows implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("seata")
            .setMissingWaiters("Clients retry until the row is free, and are not stored.")
            .build();

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        page.scan(
                TransactionsModule.rowsOfLocks(page.prefix()),
                reader.scope().keys(TransactionsModule.NUMBER),
                row -> page.addNamed(this, Bytes.utf8(row.key())));
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        reader.charge(LockReader.VALUE_WORK);
        var transactions = new TransactionReader(reader.scope().keys(TransactionsModule.NUMBER));
        if (!(transactions.lockOwner(NameSource.text(name)) instanceof Transaction owner)
                || !reader.scope().may(TransactionAccess.toRead(owner))) {
            return List.of();
        }
        String id = ScopedIds.shown(owner.id());
        boolean isActive = owner.state() == TransactionState.ACTIVE;
        String advice = "The row is free when its transaction has ended. "
                + (isActive
                        ? "To end it now, run `althing ctl tx rollback " + id + "`."
                        : "It is being rolled back, and `althing ctl tx show " + id + "` shows for what it waits.");
        var holder = LockClaim.newBuilder()
                .setId(id)
                .setOwner(id)
                .setSinceMillis(owner.beganMillis())
                .setExpiresAtMillis(isActive ? owner.deadlineMillis() : 0)
                .setClient(SessionClient.newBuilder().setUser(owner.user()).setApplication(owner.application()));
        var lock = LockReader.lock(this, name, "row").setHasUnknownWaiters(true).setReleaseAdvice(advice);
        return List.of(lock.setHoldersTotal(1).addHolders(holder).build());
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        return ReadPermission.toWrite(
                Bytes.utf8("transaction-resource/" + BranchSpec.resourceOf(NameSource.text(name))));
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        throw ErrorKind.FAILED_PRECONDITION.because("althing: a row lock cannot be released by force. "
                + release.lock().getReleaseAdvice());
    }
}
