package io.althing.feature.zookeeper.state;

/// The identity of a client in one authentication scheme. A connection can have several identities.
///
/// @param scheme `ip`, `digest`, `x509`, `sasl` or `super`
/// @param id the address for `ip`, `user:hash` for `digest`, the subject of the certificate for
///     `x509`, or the user name for `sasl`
public record Identity(String scheme, String id) {}
