/// Serves Nacos' gRPC and HTTP APIs on top of the state machines `config` and `registry`.
///
/// The protocol has no state machine of its own. A Nacos configuration file is a namespace of the
/// configuration feature: the tenant is the environment, the group is the application, and the
/// `dataId` is the name. A Nacos service is a service of the registry. Clients of other protocols
/// therefore see the same data.
///
/// A gRPC request arrives in the package `connection`, which authenticates the caller and chooses a
/// handler by the type of the request. An HTTP request is routed in the package `http`. Both then
/// call `config` or `naming`, which translate the request into reads and writes on behalf of the
/// caller. The package `wire` encodes messages and errors.
///
/// Subscriptions and ephemeral instances of a gRPC client belong to its connection. The client
/// repeats them after it reconnects, so a member can close a connection whenever it cannot keep the
/// client up to date. Handlers run on event loops and must not block.
@NullMarked
package io.althing.protocol.nacos;

import org.jspecify.annotations.NullMarked;
