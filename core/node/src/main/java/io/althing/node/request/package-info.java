/// How a member handles client requests: batches of writes, forwarding to the leader, linearizable
/// reads.
@NullMarked
package io.althing.node.request;

import org.jspecify.annotations.NullMarked;
