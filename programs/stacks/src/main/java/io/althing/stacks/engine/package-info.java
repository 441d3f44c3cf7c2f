/// Plans and applies a configuration. [Stack] is the entry point.
@NullMarked
package io.althing.stacks.engine;

import org.jspecify.annotations.NullMarked;
