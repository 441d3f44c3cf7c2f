/// Connects drivers and nodes to an Althing cluster, which serves as their control store. Also
/// contains the agent that offers a machine's workers to the cluster.
@NullMarked
package io.althing.tasks.cluster;

import org.jspecify.annotations.NullMarked;
