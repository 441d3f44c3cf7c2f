package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.SupersededVersion;
import org.jspecify.annotations.Nullable;

/// One change of a key. All watchers share the same instance. The key's previous version is loaded
/// only when a watcher first needs it.
public final class KeyChange {
    private final KeyEvent plain;
    private final SupersededVersion previous;
    private final long account;
    private volatile @Nullable KeyEvent withPrevious;

    /// Creates a change.
    ///
    /// @param account the [io.althing.store.auth.User#account] that the pair is charged to; 0 for
    ///     none
    public KeyChange(boolean isDelete, KeyValue pair, SupersededVersion previous, long account) {
        this.account = account;
        this.plain = new KeyEvent(isDelete, pair, null);
        this.previous = previous;
    }

    /// Returns a delete of this key at this revision.
    public static KeyChange delete(Bytes key, long revision, SupersededVersion previous) {
        return new KeyChange(true, new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), previous, 0);
    }

    public boolean isDelete() {
        return plain.isDelete();
    }

    public KeyValue pair() {
        return plain.pair();
    }

    public SupersededVersion previous() {
        return previous;
    }

    public long previousRevision() {
        return previous.revision();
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
        if (previousRevision() == 0 || before < changeHistory.compactedRevision()) {
            return plain;
        }
        KeyEvent known = withPrevious;
        if (known == null) {
            known = new KeyEvent(plain.isDelete(), plain.pair(), changeHistory.pair(pair().key(), previousRevision()));
            withPrevious = known;
        }
        return known;
    }

    /// Estimates the size of this change in bytes, both in memory and in a message.
    int sizeBytes() {
        return 64 + pair().key().length() + pair().value().length();
    }
}
