package io.althing.cli.local;

import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// Builds the flags for the members of a cluster on this machine.
///
/// @param members all members of the cluster
/// @param settings the user's settings, which take the place of the launcher's defaults
record MemberCommandLine(List<LocalMember> members, MemberSettings settings) {
    private static final String LOOPBACK = "127.0.0.0/8,::1";
    private static final String PROTOCOLS = "protocols";
    private static final String ALL = "all";

    /// Returns the flags of one member. Unless the user has named the protocols, they enable all
    /// except those whose port is in use, as port 8080 often is.
    ///
    /// @param notes receives a line for each protocol that stays disabled
    List<String> flags(LocalMember member, PrintStream notes) throws IOException {
        List<String> protocols = new ArrayList<>(settings.has(PROTOCOLS) ? settings.list(PROTOCOLS) : List.of(ALL));
        List<String> defaults = new ArrayList<>(List.of(
                "--health-check-networks=" + LOOPBACK,
                "--webhook-networks=" + LOOPBACK,
                "--participant-networks=" + LOOPBACK));
        for (LocalProtocol protocol : LocalProtocol.all()) {
            boolean isNamed = protocols.contains(protocol.label());
            if (isNamed || protocols.contains(ALL) && !protocols.contains("-" + protocol.label())) {
                OptionalInt taken = isNamed ? OptionalInt.empty() : takenPort(protocol, member);
                if (taken.isPresent()) {
                    notes.println("Port " + taken.getAsInt() + " is taken by another process, so " + protocol.label()
                            + "'s protocol stays off at " + member.name() + ".");
                    protocols.add("-" + protocol.label());
                } else {
                    defaults.addAll(protocol.flags());
                }
            }
        }
        List<String> flags = new ArrayList<>(member.identifyingFlags());
        flags.addAll(List.of(
                "--listen-client-urls=" + clientUrls(member),
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster="
                        + members.stream()
                                .map(each -> each.name() + "=" + each.peerUrl())
                                .collect(Collectors.joining(",")),
                "--initial-cluster-state=new"));
        if (!protocols.isEmpty()) {
            flags.add("--protocols=" + String.join(",", protocols));
            flags.add("--protocol-port-offset=" + member.portOffset());
        }
        defaults.removeIf(flag -> settings.has(flag.replaceAll("^--|=.*", "")));
        flags.addAll(defaults);
        flags.addAll(settings.without(PROTOCOLS));
        return flags;
    }

    /// Returns the URLs of a member's client port. One of them must be on loopback and without TLS,
    /// because the launcher and `ctl` connect there.
    private String clientUrls(LocalMember member) {
        var hosts = new LinkedHashSet<>(settings.listenHosts());
        hosts.remove("localhost");
        if (hosts.stream().noneMatch(MemberSettings::isWildcard)) {
            hosts.add(LocalMember.HOST);
        }
        return hosts.stream()
                .map(host -> "http://" + host + ":" + member.clientPort())
                .collect(Collectors.joining(","));
    }

    private OptionalInt takenPort(LocalProtocol protocol, LocalMember member) throws IOException {
        for (LocalProtocol.Port port : protocol.ports()) {
            for (String host : settings.listenHosts().isEmpty() ? List.of(LocalMember.HOST) : settings.listenHosts()) {
                if (!settings.has(port.flag()) && isTaken(host, port.at(member))) {
                    return OptionalInt.of(port.at(member));
                }
            }
        }
        return OptionalInt.empty();
    }

    static boolean isTaken(int port) throws IOException {
        return isTaken(LocalMember.HOST, port);
    }

    /// Returns whether a member cannot have a port, by trying to bind it at the member's address.
    /// If no port can be bound there, the address is wrong, which the member reports itself.
    ///
    /// BSD and macOS allow the binding while another process listens at the wildcard address, so
    /// there this method also tries the wildcard address. On Linux it must not, because that
    /// attempt fails as soon as a pod listens on the same port at its own loopback address.
    @SuppressWarnings("AddressSelection") // The member binds the first address of a name, too.
    private static boolean isTaken(String host, int port) throws IOException {
        var own = new InetSocketAddress(host, port);
        if (own.isUnresolved() || !canBind(new InetSocketAddress(own.getAddress(), 0))) {
            return false;
        }
        boolean isLinux = System.getProperty("os.name", "").equals("Linux");
        return !canBind(own) || !isLinux && !canBind(new InetSocketAddress(port));
    }

    private static boolean canBind(InetSocketAddress address) throws IOException {
        try (SocketChannel probe = SocketChannel.open()) {
            probe.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            return true;
        } catch (BindException _) {
            return false;
        }
    }
}
