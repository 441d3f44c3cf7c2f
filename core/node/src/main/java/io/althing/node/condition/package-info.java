/// The local state by which a member decides whether to serve, to lead and to accept more work.
/// Unlike the metrics, which only observe, this state controls the member. It is not replicated.
@NullMarked
package io.althing.node.condition;

import org.jspecify.annotations.NullMarked;
