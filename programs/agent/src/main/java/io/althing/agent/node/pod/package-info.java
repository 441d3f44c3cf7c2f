/// Runs one pod: its volumes, ports, containers, probes and status.
@NullMarked
package io.althing.agent.node.pod;

import org.jspecify.annotations.NullMarked;
