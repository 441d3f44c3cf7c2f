/// Plans and applies a configuration. [Stack] is the entry.
@NullMarked
package io.althing.stacks.engine;

import org.jspecify.annotations.NullMarked;
