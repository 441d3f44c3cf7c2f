package io.althing.platform.address;

import io.althing.platform.TargetNetworks;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// Reads the addresses and the routes of this machine or container. It resolves no names.
public final class MachineNetwork {
    /// Docker Desktop forwards published ports from this address, which is not the gateway.
    private static final InetAddress DOCKER_DESKTOP = InetAddress.ofLiteral("192.168.65.1");

    private MachineNetwork() {}

    /// Returns the address at which other machines most likely reach this one, or loopback if it
    /// has no network. It prefers IPv4, and the interface of the default route.
    public static String address() {
        List<String> routed = table("route").stream()
                .filter(MachineNetwork::isDefaultRoute)
                .map(row -> row[0])
                .toList();
        try {
            return NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparing((NetworkInterface each) -> !routed.contains(each.getName()))
                            .thenComparingInt(NetworkInterface::getIndex))
                    .filter(MachineNetwork::isUp)
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                    .min(Comparator.comparing(each -> !(each instanceof Inet4Address)))
                    .map(NetUtil::toAddressString)
                    .orElse("127.0.0.1");
        } catch (SocketException _) {
            return "127.0.0.1";
        }
    }

    private static boolean isUp(NetworkInterface candidate) {
        try {
            return candidate.isUp();
        } catch (SocketException _) {
            return false;
        }
    }

    /// Returns the network of the container in which this process runs.
    public static ContainerNetwork ofContainer() {
        var sources = new HashSet<>(gateways(table("route"), table("ipv6_route")));
        sources.add(DOCKER_DESKTOP);
        try {
            var subnets = NetworkInterface.networkInterfaces()
                    .flatMap(each -> each.getInterfaceAddresses().stream())
                    .map(each -> new TargetNetworks.Network(each.getAddress(), each.getNetworkPrefixLength()))
                    .toList();
            return new ContainerNetwork(sources, new TargetNetworks(subnets));
        } catch (SocketException _) {
            return new ContainerNetwork(sources, TargetNetworks.NONE);
        }
    }

    /// Returns the default gateways in Linux's tables of routes for IPv4 and IPv6.
    static Set<InetAddress> gateways(List<String[]> ipv4, List<String[]> ipv6) {
        var all = new HashSet<InetAddress>();
        ipv4.stream()
                .filter(MachineNetwork::isDefaultRoute)
                .map(row -> ByteBuffer.allocate(Integer.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putInt(Integer.parseUnsignedInt(row[2], 16))
                        .array())
                .forEach(bytes -> all.add(address(bytes)));
        ipv6.stream()
                .filter(row -> row.length > 4 && row[1].equals("00") && row[4].matches("\\p{XDigit}{32}"))
                .forEach(row -> all.add(address(HexFormat.of().parseHex(row[4]))));
        all.removeIf(InetAddress::isAnyLocalAddress);
        return all;
    }

    private static boolean isDefaultRoute(String[] row) {
        return row.length > 7 && row[1].equals("00000000") && row[7].equals("00000000");
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    /// Returns the rows of a table of the kernel, or none on a system other than Linux.
    private static List<String[]> table(String name) {
        try {
            return Files.readAllLines(Path.of("/proc/net", name)).stream()
                    .map(line -> line.strip().split("\\s+", -1))
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
