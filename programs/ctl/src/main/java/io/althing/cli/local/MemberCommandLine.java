package io.althing.cli.local;

import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/// The flags of members on this machine, which depend on the ports that other processes have.
/// Create it before any of the members starts.
final class MemberCommandLine {
    private static final String LOOPBACK = "127.0.0.0/8,::1";

    private final StringJoiner initialCluster = new StringJoiner(",");

    /// Apollo's clients ask one member for the addresses of all.
    private final String apolloAddresses;

    /// So do those of Sentinels.
    private final String redisAddresses;
    private final String rocketMqAddresses;

    /// @param members all of the cluster
    MemberCommandLine(List<LocalMember> members) throws IOException {
        for (LocalMember member : members) {
            initialCluster.add(member.name() + "=" + member.peerUrl());
        }
        apolloAddresses = addressesOf(LocalProtocol.APOLLO, members);
        redisAddresses = addressesOf(LocalProtocol.REDIS, members);
        rocketMqAddresses = addressesOf(LocalProtocol.ROCKETMQ, members);
    }

    private static String addressesOf(LocalProtocol protocol, List<LocalMember> members) throws IOException {
        var addresses = new StringJoiner(",");
        for (LocalMember member : members) {
            // Of RocketMQ's two ports, the last one is for classic clients.
            int port = protocol.ports(member).getLast();
            if (member.isRunning() ? member.servedAddresses().containsKey(protocol.label()) : !isTaken(port)) {
                addresses.add(member.name() + "=" + LocalMember.HOST + ":" + port);
            }
        }
        return addresses.toString();
    }

    /// Turns on all protocols but those whose port is taken: programs of users often listen on
    /// 8080.
    ///
    /// @param notes gets a line for each such port
    List<String> flags(LocalMember member, PrintStream notes) throws IOException {
        Set<LocalProtocol> off = EnumSet.noneOf(LocalProtocol.class);
        var protocols = new StringBuilder("all");
        for (LocalProtocol protocol : LocalProtocol.values()) {
            for (int port : protocol.ports(member)) {
                if (isTaken(port) && off.add(protocol)) {
                    notes.println("Port " + port + " is taken by another process, so " + protocol.label()
                            + "'s protocol stays off at " + member.name() + ".");
                    protocols.append(",-").append(protocol.label());
                }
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
        if (!off.contains(LocalProtocol.ROCKETMQ)) {
            flags.add("--rocketmq-create-topics");
            flags.add("--rocketmq-advertised-addresses=" + rocketMqAddresses);
        }
        if (!off.contains(LocalProtocol.APOLLO)) {
            flags.add("--apollo-service-addresses=" + apolloAddresses);
        }
        if (!off.contains(LocalProtocol.REDIS)) {
            flags.add("--redis-advertised-addresses=" + redisAddresses);
        }
        return flags;
    }

    /// Binds without listening. Some systems let a socket for one address hide that for all, so
    /// this tries both.
    static boolean isTaken(int port) throws IOException {
        for (var address : List.of(new InetSocketAddress(LocalMember.HOST, port), new InetSocketAddress(port))) {
            try (SocketChannel probe = SocketChannel.open()) {
                probe.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            } catch (BindException _) {
                return true;
            }
        }
        return false;
    }
}
