package io.althing.client.watch;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.etcd.jetcd.api.Event;
import java.util.Optional;

/// A change of a key.
///
/// @param entry the key after the change. For a deletion, it has no value, and its `modRevision` is
///     the revision of the deletion.
/// @param previous the previous value, if it was requested, existed, and has not been compacted
public record WatchEvent(Kind kind, KeyValue entry, Optional<KeyValue> previous) {
    /// The kinds of changes.
    public enum Kind {
        PUT,
        DELETE
    }

    public Bytes key() {
        return entry.key();
    }

    /// Returns the revision of this change.
    public long revision() {
        return entry.modRevision();
    }

    static WatchEvent of(Event wire) {
        return new WatchEvent(
                wire.getType() == Event.EventType.DELETE ? Kind.DELETE : Kind.PUT,
                KeyValue.of(wire.getKv()),
                wire.hasPrevKv() ? Optional.of(KeyValue.of(wire.getPrevKv())) : Optional.empty());
    }
}
