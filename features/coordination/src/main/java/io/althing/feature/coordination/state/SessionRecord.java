package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// Lock delay, label and user of a session.
///
/// @param user empty if it is not known
record SessionRecord(long lockDelaySeconds, String label, String user) {
    Bytes encode() {
        var writer = new FieldCodec.Writer().int64(lockDelaySeconds).text(label);
        return (user.isEmpty() ? writer : writer.text(user)).toBytes();
    }

    static SessionRecord decode(Bytes value) {
        var reader = new FieldCodec.Reader(value);
        return new SessionRecord(reader.int64(), reader.text(), reader.hasMore() ? reader.text() : "");
    }
}
