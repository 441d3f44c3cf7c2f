package io.althing.agent.node.runtime;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// A network of pods that is separate from that of the machine. Implementations must be thread-safe.
public interface PodNetwork {
    /// The address at which pods reach the DNS server of their node.
    InetAddress NAME_SERVER = InetAddress.ofLiteral("10.88.254.10");

    /// Returns whether an IP address belongs to this network. All nodes use the same range.
    boolean contains(String address);

    /// Returns the rules that are in force.
    NetworkRules rules();

    /// Replaces the rules. If this fails, the previous rules stay in force.
    void enforce(NetworkRules rules) throws IOException;

    /// Returns an unconnected socket that can reach pods.
    Socket newSocket() throws IOException;

    /// Returns an unbound socket that pods can reach.
    ServerSocket newServerSocket() throws IOException;

    /// Returns an unbound UDP socket that pods can reach.
    DatagramSocket newDatagramSocket() throws IOException;
}
