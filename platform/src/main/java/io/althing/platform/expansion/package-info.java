/// Limits how much memory a request can take once it is decompressed and parsed, so that a small
/// message cannot exhaust the heap.
@NullMarked
package io.althing.platform.expansion;

import org.jspecify.annotations.NullMarked;
