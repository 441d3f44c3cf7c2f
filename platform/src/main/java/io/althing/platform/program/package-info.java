/// Bounds the processor time for programs that clients supply, such as regular expressions and
/// filters. Each request has a budget of steps.
@NullMarked
package io.althing.platform.program;

import org.jspecify.annotations.NullMarked;
