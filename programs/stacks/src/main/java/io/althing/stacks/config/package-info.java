/// Loads the `.tf` files of a stack into a configuration, and builds its dependency graph.
@NullMarked
package io.althing.stacks.config;

import org.jspecify.annotations.NullMarked;
