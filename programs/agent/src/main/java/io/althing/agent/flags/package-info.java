/// The command line of both kinds of agents.
@NullMarked
package io.althing.agent.flags;

import org.jspecify.annotations.NullMarked;
