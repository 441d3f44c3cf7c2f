/// The client with which the node agent reads, watches and writes Kubernetes objects.
@NullMarked
package io.althing.agent.node.api;

import org.jspecify.annotations.NullMarked;
