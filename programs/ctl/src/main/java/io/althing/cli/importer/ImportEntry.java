package io.althing.cli.importer;

import io.althing.client.kv.Bytes;

/// A key and its value in a file.
///
/// @param line on which it ends, from 1 on
/// @param hadLease whether it was attached to a lease in the source
record ImportEntry(long line, Bytes key, Bytes value, boolean hadLease) {
    int size() {
        return key.size() + value.size();
    }
}
