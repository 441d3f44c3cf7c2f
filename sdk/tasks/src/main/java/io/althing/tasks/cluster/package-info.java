/// Joins a cluster: its control store for drivers and nodes, and the agent that offers workers.
@NullMarked
package io.althing.tasks.cluster;

import org.jspecify.annotations.NullMarked;
