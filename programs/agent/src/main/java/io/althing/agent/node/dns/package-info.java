/// The DNS server for the containers of a node.
@NullMarked
package io.althing.agent.node.dns;

import org.jspecify.annotations.NullMarked;
