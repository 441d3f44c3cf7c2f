package io.althing.format.hcl.eval;

import java.nio.file.Path;

/// What functions need besides their arguments.
///
/// @param templateDepth how many template files are being rendered, one inside the other
record Surroundings(Path directory, boolean planning, int templateDepth) {}
