/// The agent as a node of Kubernetes: `althing agent --node`.
@NullMarked
package io.althing.agent.node;

import org.jspecify.annotations.NullMarked;
