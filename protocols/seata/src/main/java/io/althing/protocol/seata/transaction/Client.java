package io.althing.protocol.seata.transaction;

import io.althing.store.auth.Caller;

/// Who sends a request.
///
/// @param application its name, as the client registered it
/// @param group its transaction service group
/// @param address its IP address
/// @param memberAddress where the client reaches this member, as `host:port`
public record Client(String application, String group, String address, String memberAddress, Caller caller) {}
