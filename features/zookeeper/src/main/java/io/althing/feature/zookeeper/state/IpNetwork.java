package io.althing.feature.zookeeper.state;

import java.net.InetAddress;

/// Parses and matches the IP addresses and networks in ACLs, such as `10.0.0.0/8`.
final class IpNetwork {
    private static final byte[] NO_ADDRESS = {};

    private IpNetwork() {}

    static boolean isValid(String network) {
        int slash = network.indexOf('/');
        byte[] address = address(slash < 0 ? network : network.substring(0, slash));
        return address.length > 0 && prefixBits(network, slash, address.length * Byte.SIZE) >= 0;
    }

    /// Returns whether the client's address is in the network. Returns false if either is not
    /// valid.
    static boolean contains(String network, String client) {
        int slash = network.indexOf('/');
        byte[] address = address(slash < 0 ? network : network.substring(0, slash));
        byte[] clientAddress = address(client);
        int bits = prefixBits(network, slash, address.length * Byte.SIZE);
        if (address.length == 0 || clientAddress.length != address.length || bits < 0) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> bit % Byte.SIZE;
            if (((address[bit / Byte.SIZE] ^ clientAddress[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the length of the network's prefix in bits, or -1 if it is not valid. Without a
    /// slash, the length is `max`.
    private static int prefixBits(String network, int slash, int max) {
        if (slash < 0) {
            return max;
        }
        String digits = network.substring(slash + 1);
        boolean isNumber =
                !digits.isEmpty() && digits.length() <= 3 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        int bits = isNumber ? Integer.parseInt(digits) : -1;
        return bits <= max ? bits : -1;
    }

    /// Parses a complete numeric IP address. Returns an empty array for any other text.
    private static byte[] address(String text) {
        boolean isComplete =
                text.indexOf(':') >= 0 || text.chars().filter(c -> c == '.').count() == 3;
        // Reject an IPv6 scope (`%eth0`): resolving it would depend on this member's network interfaces.
        if (!isComplete || text.indexOf('%') >= 0) {
            return NO_ADDRESS;
        }
        try {
            return InetAddress.ofLiteral(text).getAddress();
        } catch (IllegalArgumentException _) {
            return NO_ADDRESS;
        }
    }
}
