package io.althing.server.ctl;

import io.althing.cli.command.CommandFailure;
import io.althing.format.json.JsonTrees;
import io.althing.server.config.ProtocolFlags;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The settings that `ctl init` gives the members of a new cluster. The members are named m1, m2 and
/// so on, in the order of their hosts.
///
/// @param protocols the protocols to serve in addition to etcd's API and the native API
/// @param backupTo a directory or an S3 URL, or `none`
/// @param configFolder where each machine will have the files of its member
record ProductionPlan(List<String> hosts, List<String> protocols, String backupTo, Path configFolder, Path dataFolder) {
    static final String NO_BACKUP = "none";
    static final String SETTINGS_FILE = "althing.yaml";
    static final String AUTHORITY_FILE = "ca.crt";
    static final String CERTIFICATE_FILE = "tls.crt";
    static final String KEY_FILE = "tls.key";
    static final String MASTER_KEY_FILE = "secret-keys";

    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    private static final int MEMBERS_MAX = 7;
    private static final String LOOPBACK = "://127.0.0.1:";
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z]([A-Za-z0-9.-]*[A-Za-z0-9])?");

    ProductionPlan {
        if (hosts.size() % 2 == 0 || hosts.size() > MEMBERS_MAX) {
            throw CommandFailure.misused("give the hosts of 1, 3, 5 or 7 members, not of " + hosts.size()
                    + ". Three members survive the failure of one, and five the failure of two");
        }
        for (String host : hosts) {
            if (!isAddress(host) && !HOST_NAME.matcher(host).matches()) {
                throw CommandFailure.misused(
                        "'" + host + "' is no host name or IP address. Give each host without a scheme or a port");
            }
            if (hosts.indexOf(host) != hosts.lastIndexOf(host)) {
                throw CommandFailure.misused(host + " is given twice. Each member needs a machine of its own");
            }
        }
        if (!configFolder.isAbsolute() || !dataFolder.isAbsolute()) {
            throw CommandFailure.misused("--config-dir and --data-dir must be absolute paths on the members' machines");
        }
    }

    String name(String host) {
        return "m" + (hosts.indexOf(host) + 1);
    }

    /// Returns the client URLs of all members, separated by commas.
    String endpoints() {
        return hosts.stream().map(host -> url(host, CLIENT_PORT)).collect(Collectors.joining(","));
    }

    /// Returns the host and the client port of each member.
    List<String> clientAddresses() {
        return hosts.stream().map(host -> inUrl(host) + ":" + CLIENT_PORT).toList();
    }

    /// Returns the flags of `serve` for the member on this host, without their leading dashes.
    Map<String, String> flags(String host) {
        // Listen on all interfaces if the host is given as a name, because a listen URL must have an IP address.
        String listenHost = isAddress(host) ? host : "0.0.0.0";
        Map<String, String> flags = new LinkedHashMap<>();
        flags.put("name", name(host));
        flags.put("data-dir", dataFolder.toString());
        flags.put(
                "initial-cluster",
                hosts.stream()
                        .map(each -> name(each) + "=" + url(each, PEER_PORT))
                        .collect(Collectors.joining(",")));
        flags.put("listen-client-urls", url(listenHost, CLIENT_PORT));
        flags.put("advertise-client-urls", url(host, CLIENT_PORT));
        flags.put("listen-peer-urls", url(listenHost, PEER_PORT));
        flags.put("initial-advertise-peer-urls", url(host, PEER_PORT));
        for (String side : List.of("", "peer-")) {
            flags.put(side + "cert-file", configFolder.resolve(CERTIFICATE_FILE).toString());
            flags.put(side + "key-file", configFolder.resolve(KEY_FILE).toString());
        }
        flags.put("peer-trusted-ca-file", configFolder.resolve(AUTHORITY_FILE).toString());
        flags.put("secret-keys", "file:" + configFolder.resolve(MASTER_KEY_FILE));
        flags.put("auto-compaction-retention", "1h");
        flags.put("log-format", "json");
        if (!backupTo.equals(NO_BACKUP)) {
            flags.put("backup-to", backupTo);
        }
        if (!protocols.isEmpty()) {
            flags.put("protocols", String.join(",", protocols));
        }
        for (ProtocolFlags.Flag flag : ProtocolFlags.all()) {
            String defaultValue = flag.setting().defaultValue();
            if (isOn(flag.module().name()) && defaultValue.contains(LOOPBACK)) {
                flags.put(flag.name(), defaultValue.replace(LOOPBACK, "://" + inUrl(listenHost) + ":"));
            }
        }
        return flags;
    }

    /// Returns the text of the member's [#SETTINGS_FILE].
    String settingsText(String host) {
        var text = new StringBuilder("# The settings of " + name(host) + ". Each key is a flag of `althing serve`.\n");
        // Quote the value as a JSON string, which is also a valid YAML string.
        flags(host).forEach((flag, value) -> text.append(flag + ": " + JsonTrees.write(value) + "\n"));
        return text.toString();
    }

    private boolean isOn(String protocol) {
        return protocols.contains(protocol) || (protocols.contains("all") && !protocols.contains("-" + protocol));
    }

    private static String url(String host, int port) {
        return "https://" + inUrl(host) + ":" + port;
    }

    private static String inUrl(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    private static boolean isAddress(String host) {
        try {
            var _ = InetAddress.ofLiteral(host);
            // Reject short forms such as 10.1 and addresses in brackets, both of which Java accepts.
            return host.contains(":") ? !host.startsWith("[") : host.split("\\.", -1).length == 4;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
