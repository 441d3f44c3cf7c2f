/// Serializes keys, values and operations. The format is derived from their Java records, so
/// features write no codecs. `KeyCodec` encodes keys so that they sort correctly, and `ValueCodec`
/// encodes values and operations. `Schema` describes the format as text, so that a test can detect
/// incompatible changes.
///
/// The encoding is deterministic: equal values have equal bytes on every member and in every later
/// build.
@NullMarked
package io.althing.platform.encoding;

import org.jspecify.annotations.NullMarked;
