package io.althing.platform;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An allow-list of the networks that Althing may connect to on behalf of clients, for example for
/// health checks. It prevents server-side request forgery. A client chooses the address and sees
/// the response, so without the list it could read what only this machine can reach, such as ports
/// on loopback or a cloud's metadata service.
public record TargetNetworks(List<Network> networks) {
    public static final TargetNetworks NONE = new TargetNetworks(List.of());

    /// The addresses of cloud metadata services that are not link-local: those of AWS, Google,
    /// Oracle, Alibaba and Azure.
    private static final Set<InetAddress> METADATA = Stream.of(
                    "fd00:ec2::254", "fd20:ce::254", "fd00:c1::a9fe:a9fe", "100.100.100.200", "168.63.129.16")
            .map(InetAddress::ofLiteral)
            .collect(Collectors.toUnmodifiableSet());

    public TargetNetworks {
        networks = List.copyOf(networks);
    }

    /// A network in CIDR notation.
    ///
    /// @param bits the prefix length: how many leading bits all addresses of the network share
    public record Network(InetAddress address, int bits) {
        boolean contains(InetAddress other) {
            byte[] own = address.getAddress();
            byte[] others = other.getAddress();
            if (own.length != others.length) {
                return false;
            }
            for (int i = 0; i < bits; i++) {
                int mask = 0x80 >> i % Byte.SIZE;
                if (((own[i / Byte.SIZE] ^ others[i / Byte.SIZE]) & mask) != 0) {
                    return false;
                }
            }
            return true;
        }
    }

    /// Parses a comma-separated list of networks and single addresses.
    ///
    /// @param value a list such as `10.0.0.0/8,192.168.1.7,fd00::/8`; empty for no networks
    /// @throws IllegalArgumentException if the list is not valid. The caller puts the name of the
    ///     setting in front of the message
    public static TargetNetworks parse(String value) {
        List<Network> networks = new ArrayList<>();
        for (String text : value.isBlank() ? new String[0] : value.split(",", -1)) {
            try {
                int slash = text.indexOf('/');
                InetAddress address = InetAddress.ofLiteral(
                        slash < 0 ? text.strip() : text.substring(0, slash).strip());
                int bitsMax = address.getAddress().length * Byte.SIZE;
                int bits = slash < 0
                        ? bitsMax
                        : Integer.parseInt(text.substring(slash + 1).strip());
                if (bits < 0 || bits > bitsMax) {
                    throw new IllegalArgumentException("the prefix is too long");
                }
                networks.add(new Network(address, bits));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "has \"" + text + "\" where a network such as 10.0.0.0/8 is expected", e);
            }
        }
        return new TargetNetworks(networks);
    }

    /// Returns whether the address is in one of the networks. Use this to check the addresses of
    /// clients. For the targets of connections use [#resolve], which applies stricter rules.
    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }

    /// Returns whether Althing may connect to an address. Loopback, link-local and metadata
    /// addresses must be listed explicitly; `0.0.0.0/0` does not cover them. They lead to this
    /// machine, or to the cloud service that hands out its credentials.
    private boolean isAllowed(InetAddress address) {
        // Connecting to 0.0.0.0 leads to this machine, too.
        return !address.isAnyLocalAddress()
                && networks.stream()
                        .filter(network -> !isLocal(address) || isLocal(network.address()))
                        .anyMatch(network -> network.contains(address));
    }

    private static boolean isLocal(InetAddress address) {
        return address.isLoopbackAddress() || address.isLinkLocalAddress() || METADATA.contains(address);
    }

    /// Resolves a host to an allowed address. Connect to the returned address, not to the name,
    /// because a second lookup could return a different address. May block for seconds.
    ///
    /// @throws IOException if the host has no allowed address; the message gives the reason
    public InetAddress resolve(String host) throws IOException {
        return resolveAll(host).getFirst();
    }

    /// Works like [#resolve], but returns all allowed addresses of the host. The list is never
    /// empty.
    public List<InetAddress> resolveAll(String host) throws IOException {
        checkWithoutLookup(host);
        InetAddress[] addresses = InetAddress.getAllByName(host);
        List<InetAddress> allowed = Stream.of(addresses).filter(this::isAllowed).toList();
        if (!allowed.isEmpty()) {
            return allowed;
        }
        throw outside(addresses[0]);
    }

    /// Checks a host as far as that is possible without a DNS lookup, so it never blocks. A host
    /// name passes unless the list of networks is empty.
    ///
    /// @throws IOException if the host is an IP address that is not allowed, or if no network is
    ///     allowed
    public void checkWithoutLookup(String host) throws IOException {
        if (networks.isEmpty()) {
            throw new IOException("Althing may not connect to " + host + ": the operator allows no networks");
        }
        try {
            InetAddress address = InetAddress.ofLiteral(host);
            if (!isAllowed(address)) {
                throw outside(address);
            }
        } catch (IllegalArgumentException _) {
            // The host is a name, not an IP address.
        }
    }

    private static IOException outside(InetAddress address) {
        return new IOException("Althing may not connect to " + address.getHostAddress()
                + ": it is not in the networks that the operator allows");
    }
}
