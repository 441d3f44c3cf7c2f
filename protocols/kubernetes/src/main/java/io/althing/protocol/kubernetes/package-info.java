/// Serves the HTTP API of Kubernetes to `kubectl` and other clients. This module stores nothing
/// itself: the objects and their rules belong to the feature `kubernetes`.
///
/// **A request** runs on its own virtual thread, so handlers may block. `KubernetesRouter` finds
/// the route and authenticates the user (`identity`). `ResourceRoutes` authorizes the request, and
/// passes it to a read, a write, or a handler for something that is not stored, such as access
/// reviews, pod logs and locks. Every failure is sent as a Kubernetes `Status`.
///
/// **Invariants.**
///
/// - The namespace and the name of a written object must match the URL, because the URL is what was
///   authorized.
/// - Watches and log streams check the user's permission again while they run.
/// - Lists and watches read further only after the client has accepted what was sent.
/// - The number and the memory of the requests in progress are limited.
@NullMarked
package io.althing.protocol.kubernetes;

import org.jspecify.annotations.NullMarked;
