package io.althing.cli.local;

import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.StringJoiner;

/// Builds the flags for the members of a cluster on this machine. The flags depend on which ports
/// other processes use, so create this object before starting any member.
final class MemberCommandLine {
    private static final String LOOPBACK = "127.0.0.0/8,::1";

    private final StringJoiner initialCluster = new StringJoiner(",");

    /// The addresses of all members on a protocol's port, by the name of the flag that takes them.
    /// They serve clients that ask one member for the addresses of the others.
    private final Map<String, String> memberAddresses = new HashMap<>();

    /// Checks which ports are free, and prepares the flags that all members share.
    ///
    /// @param members all members of the cluster
    MemberCommandLine(List<LocalMember> members) throws IOException {
        for (LocalMember member : members) {
            initialCluster.add(member.name() + "=" + member.peerUrl());
        }
        for (LocalProtocol protocol : LocalProtocol.all()) {
            for (LocalProtocol.Port port : protocol.ports()) {
                if (!port.addressesFlag().isEmpty()) {
                    memberAddresses.put(port.addressesFlag(), addressesOf(protocol, port, members));
                }
            }
        }
    }

    private static String addressesOf(LocalProtocol protocol, LocalProtocol.Port declared, List<LocalMember> members)
            throws IOException {
        var addresses = new StringJoiner(",");
        for (LocalMember member : members) {
            int port = declared.at(member);
            if (member.isRunning() ? member.servedAddresses().containsKey(protocol.label()) : !isTaken(port)) {
                addresses.add(member.name() + "=" + LocalMember.HOST + ":" + port);
            }
        }
        return addresses.toString();
    }

    /// Returns the flags of one member. They enable all protocols except those whose port is in
    /// use, as port 8080 often is.
    ///
    /// @param notes receives a line for each protocol that stays disabled
    List<String> flags(LocalMember member, PrintStream notes) throws IOException {
        var protocols = new StringBuilder("all");
        List<String> protocolFlags = new ArrayList<>();
        for (LocalProtocol protocol : LocalProtocol.all()) {
            OptionalInt taken = takenPort(protocol, member);
            if (taken.isPresent()) {
                notes.println("Port " + taken.getAsInt() + " is taken by another process, so " + protocol.label()
                        + "'s protocol stays off at " + member.name() + ".");
                protocols.append(",-").append(protocol.label());
            } else {
                protocolFlags.addAll(protocol.flags());
                protocol.ports().stream()
                        .map(LocalProtocol.Port::addressesFlag)
                        .filter(memberAddresses::containsKey)
                        .forEach(flag -> protocolFlags.add("--" + flag + "=" + memberAddresses.get(flag)));
            }
        }
        List<String> flags = new ArrayList<>(member.identifyingFlags());
        flags.addAll(List.of(
                "--listen-client-urls=http://" + member.endpoint(),
                "--advertise-client-urls=http://" + member.endpoint(),
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster=" + initialCluster,
                "--initial-cluster-state=new",
                "--protocols=" + protocols,
                "--protocol-port-offset=" + member.portOffset(),
                "--health-check-networks=" + LOOPBACK,
                "--webhook-networks=" + LOOPBACK,
                "--participant-networks=" + LOOPBACK));
        flags.addAll(protocolFlags);
        return flags;
    }

    private static OptionalInt takenPort(LocalProtocol protocol, LocalMember member) throws IOException {
        for (LocalProtocol.Port port : protocol.ports()) {
            if (isTaken(port.at(member))) {
                return OptionalInt.of(port.at(member));
            }
        }
        return OptionalInt.empty();
    }

    /// Returns whether a member cannot have a port, by trying to bind it at the member's address.
    ///
    /// BSD and macOS allow that while another process listens at the wildcard address, so there
    /// this method also tries the wildcard address. On Linux it must not, because that attempt
    /// fails as soon as a pod listens on the same port at its own loopback address.
    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    static boolean isTaken(int port) throws IOException {
        var own = new InetSocketAddress(LocalMember.HOST, port);
        boolean isLinux = System.getProperty("os.name", "").equals("Linux");
        for (var address : isLinux ? List.of(own) : List.of(own, new InetSocketAddress(port))) {
            try (SocketChannel probe = SocketChannel.open()) {
                probe.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            } catch (BindException _) {
                return true;
            }
        }
        return false;
    }
}
