package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import org.jspecify.annotations.Nullable;

/// One change of a key. All watchers share the same instance. The key's previous version is loaded
/// only when a watcher first needs it.
public final class KeyChange {
    private final KeyEvent plain;
    private final long previousRevision;
    private final long account;
    private volatile @Nullable KeyEvent withPrevious;

    /// Creates a change that is charged to no user.
    ///
    /// @param previousRevision the revision of the version that this change superseded; 0 if the
    ///     key did not exist
    public KeyChange(boolean isDelete, KeyValue pair, long previousRevision) {
        this(isDelete, pair, previousRevision, 0);
    }

    /// Creates a change that is charged to a user.
    ///
    /// @param account the [io.althing.store.auth.User#account] that the pair is charged to; 0 for
    ///     none
    public KeyChange(boolean isDelete, KeyValue pair, long previousRevision, long account) {
        this.account = account;
        this.plain = new KeyEvent(isDelete, pair, null);
        this.previousRevision = previousRevision;
    }

    /// Returns a delete of this key at this revision.
    public static KeyChange delete(Bytes key, long revision, long previousRevision) {
        return new KeyChange(true, new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), previousRevision);
    }

    public boolean isDelete() {
        return plain.isDelete();
    }

    public KeyValue pair() {
        return plain.pair();
    }

    public long previousRevision() {
        return previousRevision;
    }

    public long account() {
        return account;
    }

    KeyEvent event() {
        return plain;
    }

    /// Returns the event including the key's previous version, or without it if that version is
    /// compacted.
    KeyEvent eventWithPrevious(ChangeHistory changeHistory) {
        long before = pair().modRevision() - 1;
        // Check this before the cached event: a previous version that was loaded before a compaction must not be
        // delivered after it.
        if (previousRevision == 0 || before < changeHistory.compactedRevision()) {
            return plain;
        }
        KeyEvent known = withPrevious;
        if (known == null) {
            known = new KeyEvent(plain.isDelete(), plain.pair(), changeHistory.pair(pair().key(), previousRevision));
            withPrevious = known;
        }
        return known;
    }

    /// Estimates the size of this change in bytes, both in memory and in a message.
    int sizeBytes() {
        return 64 + pair().key().length() + pair().value().length();
    }
}
