/// The interface for a container runtime, the runtime of plain processes, and logs.
@NullMarked
package io.althing.agent.node.runtime;

import org.jspecify.annotations.NullMarked;
