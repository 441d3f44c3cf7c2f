/// Starts the systems that are compared, connects to their members, and measures the resources that
/// they use.
@NullMarked
package io.althing.bench.system;

import org.jspecify.annotations.NullMarked;
