package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.platform.activity.NameKind;
import io.althing.platform.read.ReadPermission;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Finds one kind of lock in the replicated state, and releases such a lock by force. The methods
/// run on a thread that may wait for the disk.
public interface LockSource {
    /// Returns the name of this kind, and what the list cannot know about it.
    HeldLockKind kind();

    /// Adds the locks that the caller may read to a page. Use [LockPage#scan], which stops when
    /// the page is full.
    void list(LockReader reader, LockPage page);

    /// Returns the locks with exactly this name that the caller may read.
    List<HeldLock> find(LockReader reader, Bytes name);

    /// Returns the kind of name that the owner of a claim is, if each claimant writes that name.
    /// The members' records of those writes then add the client's application and address.
    default @Nullable NameKind writtenKind() {
        return null;
    }

    /// Returns a permission without which a caller cannot release the lock. It must not depend on
    /// whether the lock exists. The store checks the exact permissions again.
    ReadPermission toRelease(Bytes name);

    /// Releases a hold that [#find] has just returned, and returns the revision of that change. The
    /// write must be refused if the hold has ended meanwhile. After a refusal, the platform looks
    /// for the hold again, so the condition may be stricter than needed.
    CompletableFuture<Long> release(ForcedRelease release);
}
