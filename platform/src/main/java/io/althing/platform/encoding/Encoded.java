package io.althing.platform.encoding;

import io.althing.store.data.Bytes;

/// The bytes of a key or a value.
///
/// @param level the lowest feature level that can read them
public record Encoded(Bytes bytes, int level) {}
