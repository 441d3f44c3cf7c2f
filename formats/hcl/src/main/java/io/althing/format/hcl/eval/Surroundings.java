package io.althing.format.hcl.eval;

import java.nio.file.Path;

/// The context that functions need in addition to their arguments.
///
/// @param directory the directory against which relative paths are resolved
/// @param planning whether `timestamp()` and `uuid()` return unknown values
/// @param templateDepth the number of nested templates that are being rendered
record Surroundings(Path directory, boolean planning, int templateDepth) {}
