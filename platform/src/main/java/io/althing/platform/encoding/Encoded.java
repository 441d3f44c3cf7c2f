package io.althing.platform.encoding;

import io.althing.store.data.Bytes;

/// An encoded key or value.
///
/// @param level the lowest feature level (version of the stored format) that a member needs to
///     decode the bytes
public record Encoded(Bytes bytes, int level) {}
