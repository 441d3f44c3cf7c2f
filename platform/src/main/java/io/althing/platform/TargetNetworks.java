package io.althing.platform;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The networks that Althing may connect to for its clients, such as for health checks. The client
/// chooses the address and reads the response. Without a limit it could read what only this machine can
/// reach, such as ports on loopback or the metadata service of a cloud.
public record TargetNetworks(List<Network> networks) {
    public static final TargetNetworks NONE = new TargetNetworks(List.of());

    /// Metadata services of clouds that are not at a link-local address: those of AWS, Google, Oracle,
    /// Alibaba and Azure.
    private static final Set<InetAddress> METADATA = Stream.of(
                    "fd00:ec2::254", "fd20:ce::254", "fd00:c1::a9fe:a9fe", "100.100.100.200", "168.63.129.16")
            .map(InetAddress::ofLiteral)
            .collect(Collectors.toUnmodifiableSet());

    public TargetNetworks {
        networks = List.copyOf(networks);
    }

    /// @param bits how many leading bits all of its addresses share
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

    /// @param value such as `10.0.0.0/8,192.168.1.7,fd00::/8`; empty for none
    /// @throws IllegalArgumentException if it is not valid; the message continues a sentence that
    ///     begins with the name of the setting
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

    /// Returns whether one of the networks has the address. For clients, not for targets.
    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }

    /// Loopback, link-local and metadata addresses are only allowed by a network of their own, not by
    /// `0.0.0.0/0`: the first lead to this machine, the others to the services that give clouds'
    /// machines their credentials.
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

    /// Returns an address of the host that is allowed. Connect to this address, not to the
    /// name: a second look-up could return another one. May take seconds.
    ///
    /// @throws IOException if there is none; the message has the reason
    public InetAddress resolve(String host) throws IOException {
        return resolveAll(host).getFirst();
    }

    /// As [#resolve], but returns all addresses of the host that are allowed: at least one.
    public List<InetAddress> resolveAll(String host) throws IOException {
        checkWithoutLookup(host);
        InetAddress[] addresses = InetAddress.getAllByName(host);
        List<InetAddress> allowed = Stream.of(addresses).filter(this::isAllowed).toList();
        if (!allowed.isEmpty()) {
            return allowed;
        }
        throw outside(addresses[0]);
    }

    /// Refuses an IP address that is not allowed, and any host if no network is. Does not block.
    ///
    /// @throws IOException with the reason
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
            // It is a name.
        }
    }

    private static IOException outside(InetAddress address) {
        return new IOException("Althing may not connect to " + address.getHostAddress()
                + ": it is not in the networks that the operator allows");
    }
}
