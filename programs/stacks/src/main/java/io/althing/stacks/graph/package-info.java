/// Dependency graphs, and their parallel execution.
@NullMarked
package io.althing.stacks.graph;

import org.jspecify.annotations.NullMarked;
