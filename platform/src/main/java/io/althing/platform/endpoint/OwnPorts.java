package io.althing.platform.endpoint;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The sockets and the certificate of this member. To tell a client where to connect, use
/// `Addresses` instead. Get this object from `ProtocolContext.shared`. The server provides it
/// before it serves the first request. Thread-safe.
public interface OwnPorts {
    /// Returns the addresses of all ports of this member, including the peer port. They can be
    /// wildcard addresses, and unresolved. Unix sockets are omitted.
    List<InetSocketAddress> allAddresses();

    /// Returns the certificate chain that this member presents to clients, with its own certificate
    /// first. If the operator has configured none, the member generates a self-signed certificate.
    CompletableFuture<List<X509Certificate>> certificates();
}
