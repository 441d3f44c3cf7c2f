package io.althing.agent.files;

import io.althing.format.hcl.legacy.LegacyHcl.Item;
import io.althing.format.hcl.legacy.LegacyHcl.Members;
import io.althing.format.hcl.legacy.LegacyHcl.Scalar;
import io.althing.format.hcl.legacy.LegacyHcl.Sequence;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Rejects the settings in Consul's configuration files that turn on a protection. The agent reads
/// only services and checks from these files, so an operator would rely on a protection that does
/// not exist.
final class UnenforcedProtections {
    /// @param paths a regular expression for the dotted paths of the settings
    /// @param instead how to get the protection in Althing
    private record Protection(String paths, String instead) {}

    private static final List<Protection> ALL = List.of(
            new Protection(
                    "(tls\\.\\w+\\.)?verify_incoming(_https|_rpc)?",
                    "keep --http on loopback, or put a proxy that checks certificates in front of it"),
            new Protection(
                    "(tls\\.\\w+\\.)?verify_(outgoing|server_hostname)|auto_encrypt\\.tls",
                    "give https URLs in --server"),
            new Protection("encrypt", "put the gossip key into the file of --key-file"),
            new Protection("acl[._]default_policy", "turn on authentication in the cluster with `ctl auth enable`"),
            new Protection(
                    "acl[._]enable_key_list_policy", "a token can list all keys that it may read, so check its rules"),
            new Protection(
                    "http_config\\.(block_endpoints|allow_write_http_from)",
                    "turn on authentication in the cluster, and restrict the tokens of clients"),
            new Protection(
                    "dns_config\\.only_passing",
                    "DNS also returns instances with a warning, so use a prepared query with OnlyPassing"));

    /// The values that leave a protection off.
    private static final Set<String> OFF = Set.of("", "false", "allow");

    private UnenforcedProtections() {}

    /// Checks a setting, and all settings that are nested in it.
    ///
    /// @throws IllegalArgumentException if a setting turns on a protection. The message omits the
    ///     value, which can be a secret
    static void check(String path, Item item) {
        switch (item) {
            case Members(var members) -> members.forEach(each -> check(path + "." + each.name(), each.item()));
            case Sequence(var items) -> items.forEach(each -> check(path, each));
            case Scalar(var value) -> {
                for (Protection protection : ALL) {
                    if (path.toLowerCase(Locale.ROOT).matches(protection.paths()) && !OFF.contains(value.toString())) {
                        throw new IllegalArgumentException("the agent cannot enforce " + path + ": "
                                + protection.instead() + "; then remove the setting from this file");
                    }
                }
            }
        }
    }
}
