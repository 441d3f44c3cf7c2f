package io.althing.feature.kubernetes.object;

import java.util.regex.Pattern;

/// The ranges from which cluster IPs and node ports are allocated. Cluster IPs are loopback
/// addresses, so that the agent of each node can listen on them without being root.
public final class ServiceRanges {
    public static final String ADDRESSES = "127.96.0.0/12";
    public static final int ADDRESS_COUNT = 1 << 20;
    public static final int FIRST_NODE_PORT = 30_000;
    public static final int LAST_NODE_PORT = 32_767;

    private static final Pattern ADDRESS =
            Pattern.compile("127\\.(9[6-9]|10\\d|11[01])(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){2}");

    private ServiceRanges() {}

    public static boolean hasAddress(String address) {
        return ADDRESS.matcher(address).matches();
    }

    /// Returns the cluster IP with the given index in the range.
    ///
    /// @param index from 0 to [#ADDRESS_COUNT] - 1
    public static String address(int index) {
        return "127." + (96 + (index >> 16)) + "." + (index >> 8 & 0xff) + "." + (index & 0xff);
    }

    public static boolean hasNodePort(int port) {
        return port >= FIRST_NODE_PORT && port <= LAST_NODE_PORT;
    }
}
