/// Implements Apollo's HTTP APIs, so that Apollo's clients and scripts can use the cluster's
/// configuration unchanged.
///
/// **Data.** Namespaces, drafts and releases are stored in the replicated state machine `config`.
/// An Apollo namespace is one configuration file, the id of a release is its revision, and a gray
/// release is a canary. Names are matched without regard to case, as in Apollo.
///
/// **Flow.** The package `http` routes each request. The package `client` serves applications: an
/// application waits with a long poll until a namespace changes, and then reads the new release.
/// The package `openapi` serves scripts, which edit drafts and release them.
///
/// **Invariants.** Applications only see released content, never a draft. Concurrent edits of a
/// draft do not overwrite each other: a write that conflicts is retried on the new draft.
@NullMarked
package io.althing.protocol.apollo;

import org.jspecify.annotations.NullMarked;
