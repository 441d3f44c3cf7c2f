/// Implements the `http` backend of Terraform and OpenTofu, so that they can keep their state and
/// its lock in the cluster.
///
/// **Data.** Each state belongs to a named stack, which the stacks feature stores with its versions
/// and its lock. This package only translates HTTP requests.
///
/// **Flow.** A client locks the stack, reads the state, writes a new state with the id of its lock,
/// and unlocks the stack. A large state is sent to the client one chunk at a time.
///
/// **Invariants.** A write is rejected while another client holds the lock. A conflict never has a
/// status of 500 or more, because clients would retry it.
@NullMarked
package io.althing.protocol.terraform;

import org.jspecify.annotations.NullMarked;
