package io.althing.feature.zookeeper.state;

/// Who a client is, as one authentication scheme knows it. A connection has several of them.
///
/// @param scheme `ip`, `digest`, `x509`, `sasl` or `super`
/// @param id the address, `user:hash`, the subject of the certificate or the user
public record Identity(String scheme, String id) {}
