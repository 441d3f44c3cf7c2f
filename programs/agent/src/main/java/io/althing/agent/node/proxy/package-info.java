/// The TCP proxy for the cluster addresses and node ports of Services.
@NullMarked
package io.althing.agent.node.proxy;

import org.jspecify.annotations.NullMarked;
