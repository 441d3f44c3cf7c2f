package io.althing.protocol.rocketmq.client;

import io.althing.store.auth.Caller;

/// Identifies the client and the user that make a request.
///
/// @param clientId an id that is unique for each client object of an application
public record ClientCall(String clientId, Caller caller) {}
