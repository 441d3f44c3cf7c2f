/// The node's client of the Kubernetes API.
@NullMarked
package io.althing.agent.node.api;

import org.jspecify.annotations.NullMarked;
