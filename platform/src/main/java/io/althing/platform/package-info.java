/// The API on which features and protocols are built, including those in plug-ins.
///
/// A feature owns replicated state. It declares tables of records and the operations that change
/// them (package `state`), and is started through the package `feature`. Its background work runs
/// in controllers (package `controller`).
///
/// A protocol serves clients in one wire format. It implements `ProtocolModule`, which the server
/// finds with `ServiceLoader`. The module starts a `Protocol`, which declares its ports and routes
/// (package `endpoint`); the server opens the sockets. Features and protocols both get a
/// `ProtocolContext`, which holds the member and the services that they share.
///
/// A request flows like this. The protocol parses it and identifies the caller (`authentication`).
/// The request is charged to the user's limits (`usage`). The protocol then reads the state, or
/// proposes an operation, with the caller's permissions (`read`). A failure is a `RequestException`
/// (`error`), which the protocol translates into its own error format.
///
/// Three rules hold everywhere:
///
/// - Request handlers run on event loops that all clients share, and must never block.
/// - Applying an operation must be deterministic, so that all members keep the same state.
/// - State that must survive a restart of the member belongs in the replicated store.
@NullMarked
package io.althing.platform;

import org.jspecify.annotations.NullMarked;
