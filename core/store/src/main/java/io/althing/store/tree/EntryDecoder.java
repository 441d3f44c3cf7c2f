package io.althing.store.tree;

import io.althing.store.data.ByteReader;

/// Creates an entry from its key and the bytes that [TreeEntry#writeFields] has written.
///
/// @param <E> the type of the tree's entries
public interface EntryDecoder<E extends TreeEntry> {
    E decode(byte[] key, ByteReader fields);
}
