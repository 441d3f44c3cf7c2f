package io.althing.server.config;

import io.althing.cli.migrate.load.InitialPath;
import io.althing.node.environment.Peer;
import io.althing.node.transport.NettyChannels;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Parses `--initial-cluster`, and checks that the flags with which a member finds its cluster fit
/// together.
final class InitialClusterCheck {
    private InitialClusterCheck() {}

    /// Parses `--initial-cluster` into peer URLs by member name. The map is empty if the flag is
    /// not set.
    static Map<String, List<String>> founders(String value, Predicate<String> isUrl, ConfigErrors configErrors) {
        Map<String, List<String>> members = new TreeMap<>();
        if (value.isEmpty()) {
            return members;
        }
        for (String part : value.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals <= 0) {
                configErrors.add("--initial-cluster has \"" + part + "\" where name=url is expected");
                continue;
            }
            String url = part.substring(equals + 1).trim();
            if (isUrl.test(url)) {
                members.computeIfAbsent(part.substring(0, equals).trim(), any -> new ArrayList<>())
                        .add(url);
            }
        }
        if (members.size() > 7) {
            configErrors.add(
                    "--initial-cluster names " + members.size() + " members; a new cluster can have at most 7");
        }
        return members;
    }

    static void check(
            String name, List<String> advertisePeers, Map<String, List<String>> cluster, ConfigErrors configErrors) {
        List<String> own = cluster.get(name);
        if (own == null) {
            configErrors.add("--name " + name + " is not in --initial-cluster " + cluster.keySet());
        } else if (!Set.copyOf(own).equals(Set.copyOf(advertisePeers))
                && !addresses(own).equals(addresses(advertisePeers))) {
            configErrors.add("--initial-cluster has " + own + " for " + name + " but --initial-advertise-peer-urls is "
                    + advertisePeers + "; they must be equal");
        }
    }

    static void checkMembersFile(
            boolean isGiven, boolean requestsCreation, boolean usesDiscovery, ConfigErrors configErrors) {
        if (requestsCreation && !isGiven) {
            configErrors.add("--create-cluster needs --members-file");
        } else if (isGiven && usesDiscovery) {
            configErrors.add("--members-file and --discovery-endpoints exclude each other: remove one of them");
        }
    }

    /// Resolves URLs to their addresses, so that a URL with a host name can be compared with a URL
    /// that has the IP address.
    private static Set<String> addresses(List<String> urls) {
        Set<String> addresses = new TreeSet<>();
        for (String url : urls) {
            try {
                addresses.add(NettyChannels.resolve(Peer.Endpoint.of(url).address())
                        .toString()
                        .replaceFirst("^[^/]*/", ""));
            } catch (UnknownHostException _) {
                addresses.add(url);
            }
        }
        return addresses;
    }

    /// Returns the values of `--init`, and records an error for each invalid path.
    static List<InitialPath> initialData(Settings settings, ConfigErrors configErrors) {
        List<InitialPath> paths = new ArrayList<>();
        for (String value : settings.list(Setting.INIT)) {
            try {
                paths.add(InitialPath.parse(value));
            } catch (InvalidPathException e) {
                configErrors.add(Settings.invalidPath(Setting.INIT, e));
            }
        }
        return List.copyOf(paths);
    }
}
