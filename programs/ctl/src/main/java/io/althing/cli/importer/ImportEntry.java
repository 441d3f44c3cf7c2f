package io.althing.cli.importer;

import io.althing.client.kv.Bytes;

/// A key and its value, as read from an import file.
///
/// @param line the number of the line on which the entry ends, starting at 1
/// @param hadLease whether the key was attached to a lease in the source
public record ImportEntry(long line, Bytes key, Bytes value, boolean hadLease) {
    int size() {
        return key.size() + value.size();
    }
}
