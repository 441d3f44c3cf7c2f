/// Derives the bytes of keys, values and operations from their records, and describes them as a
/// schema. Deterministic: equal values have equal bytes on every member and in every later build.
@NullMarked
package io.althing.platform.encoding;

import org.jspecify.annotations.NullMarked;
