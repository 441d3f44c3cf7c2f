/// Stacks. A *stack* is a named infrastructure state in Terraform's format, with its lock and
/// history.
///
/// A *run* is one apply of a plan. During a run, the *journal* records changes that are not in the
/// state yet, so that they survive a crash. *Drift* is a difference that a periodic check has found
/// between the stack and the real infrastructure. Start with [RemoteStack]; operators use
/// [StackAdmin].
@NullMarked
package io.althing.client.stack;

import org.jspecify.annotations.NullMarked;
