/// Plans and applies Terraform configurations with Terraform's providers. A *stack* is a folder of
/// `.tf` files together with its state. [io.althing.stacks.engine.Stack] is the entry point.
///
/// Opening a stack parses the files, builds the dependency graph, and validates the configuration
/// against the providers' schemas. Planning refreshes the stored objects through their providers
/// and decides what to change. It writes nothing. Applying runs the plan's steps in parallel, in
/// dependency order, while it holds the stack's lock.
///
/// The state has Terraform's format, so OpenTofu can use the same state. During an apply, a
/// *journal* records the intent before each change and the outcome after it. After a crash, the
/// next run replays the journal. If the outcome of a creation is unknown, the engine does not
/// create the object again until the user has checked it.
///
/// Unsupported Terraform features are rejected. Sensitive values are hidden in plans and error
/// messages.
@NullMarked
package io.althing.stacks;

import org.jspecify.annotations.NullMarked;
