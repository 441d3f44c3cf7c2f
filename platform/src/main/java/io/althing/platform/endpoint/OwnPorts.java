package io.althing.platform.endpoint;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What a protocol needs to tell clients how they reach this member. The server provides it through
/// `ProtocolContext.shared` before it serves a request. Any thread.
public interface OwnPorts {
    /// Returns the addresses that a protocol listens on, in the order of its URLs.
    List<InetSocketAddress> addresses(String protocol);

    /// Returns the certificate that clients are shown, followed by those of intermediate
    /// authorities. Without one from the operator, the member signs its own.
    CompletableFuture<List<X509Certificate>> certificates();
}
