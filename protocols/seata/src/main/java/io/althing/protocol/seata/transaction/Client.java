package io.althing.protocol.seata.transaction;

import io.althing.store.auth.Caller;
import java.util.function.BooleanSupplier;

/// Describes the client that sent a request.
///
/// @param application the application name that the client registered
/// @param group the client's transaction service group
/// @param address the client's IP address
/// @param memberAddress the address at which the client reaches this member, as `host:port`
/// @param isConnected whether the connection of the request is still open
public record Client(
        String application,
        String group,
        String address,
        String memberAddress,
        Caller caller,
        BooleanSupplier isConnected) {}
