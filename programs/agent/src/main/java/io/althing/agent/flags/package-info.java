/// Parses the command line for all modes of `althing agent`.
@NullMarked
package io.althing.agent.flags;

import org.jspecify.annotations.NullMarked;
