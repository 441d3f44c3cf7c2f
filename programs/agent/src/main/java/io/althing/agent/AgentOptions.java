package io.althing.agent;

import io.althing.agent.flags.AgentFlags;
import io.althing.gossip.packet.GossipKeys;
import io.althing.platform.TargetNetworks;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.dns.answer.Recursors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings of an agent that serves Consul's API and DNS.
///
/// @param node the name of this machine in the registry
/// @param servers the URLs at which the members of the cluster serve Consul's API
/// @param token the token for the agent's own reads and writes; empty for none
/// @param gossip the address at which other agents reach this agent
/// @param join the gossip addresses of other agents; empty for the first agent
/// @param hosts the accepted values of the HTTP header `Host`; empty for the default
/// @param keyFile the file with the gossip keys; may be null only if `gossip` is a loopback address
/// @param checkNetworks the networks that health checks may connect to
/// @param runsScripts whether programs on this machine may register script checks
/// @param isLeaving whether stopping the agent removes the node and its services from the registry
/// @param configDirectory the directory with files that define services and checks; null for none
/// @param recursionNetworks the networks whose clients may use the recursors, in addition to this
///     machine
record AgentOptions(
        String node,
        List<URI> servers,
        String token,
        InetSocketAddress gossip,
        List<String> join,
        @Nullable Path keyFile,
        InetSocketAddress http,
        List<String> hosts,
        InetSocketAddress dns,
        String domain,
        String datacenter,
        Path dataDirectory,
        String checkNetworks,
        boolean runsScripts,
        boolean isLeaving,
        @Nullable Path configDirectory,
        List<InetSocketAddress> recursors,
        TargetNetworks recursionNetworks) {
    static final String USAGE = """
            usage: althing agent --server URL,... [flags]

              --server URL,...       members of the cluster: where they serve Consul's API, for example
                                     http://10.0.0.1:8500
              --node NAME            the name of this machine in the registry; by default its host name
              --gossip HOST:PORT     where other agents reach this one, over UDP and TCP;
                                     default: 127.0.0.1:8301
              --join HOST:PORT,...   gossip addresses of other agents, one of which must run
              --key-file FILE        keys for gossip, one in each line, the first one encrypts. Make one
                                     with `head -c 32 /dev/urandom | base64`
              --http HOST:PORT       where applications find Consul's API; default: 127.0.0.1:8500
              --host-whitelist NAME,...
                                     host names that HTTP requests may be for, or *. By default, --http on
                                     loopback accepts localhost, IP addresses and the name in --http
              --dns HOST:PORT        where applications find DNS, over UDP and TCP; default: 127.0.0.1:8600
              --domain NAME          the domain of DNS names; default: consul
              --recursors IP,...     resolvers for names outside of the domain, each with :PORT if that is not 53
              --recursion-networks NET,...
                                     networks whose clients may ask for such names, besides this machine
              --config-dir DIR       Consul's files with services and checks, *.hcl and *.json; changes are noticed
              --datacenter NAME      the data centre of the members; default: dc1
              --token TOKEN          for the agent's own requests; better in $ALTHING_AGENT_TOKEN
              --data-dir DIR         for the cache and the commands of script checks; default: althing-agent
              --check-networks NET,...
                                     networks that health checks may connect to, besides this machine
              --enable-script-checks run script checks that are registered at --http from this machine:
                                     its programs can then run any command as the user of the agent
              --leave                remove this machine and its services from the registry at a stop
            """;

    private static final String SCRIPTS = "enable-script-checks";
    private static final int DNS_PORT = 8600;
    private static final int HTTP_PORT = 8500;
    private static final int GOSSIP_PORT = 8301;

    /// The default gossip key. It is publicly known, so it is used only when gossip listens on
    /// loopback.
    private static final String LOOPBACK_KEY = "YWx0aGluZyBsb29wYmFjayBrZXk=";

    /// Parses the command line of the agent.
    ///
    /// @throws IllegalArgumentException if the arguments are invalid; the message names the flag
    static AgentOptions parse(List<String> arguments, Map<String, String> environment) {
        var flags = new AgentFlags(arguments, Set.of("leave", SCRIPTS));
        List<URI> servers = flags.servers("http://10.0.0.1:8500");
        Path keyFile = flags.file("key-file");
        InetSocketAddress gossip = address(flags, "gossip", GOSSIP_PORT);
        String ownNetworks = "127.0.0.0/8,::1," + gossip.getAddress().getHostAddress();
        String networks = flags.value("check-networks", "");
        if (!flags.isGiven("recursors")) {
            flags.refuse("recursion-networks", "without --recursors");
        }
        var options = new AgentOptions(
                flags.value("node", ListenUrl.localHostName()),
                servers,
                token(flags, environment),
                gossip,
                flags.words("join"),
                keyFile,
                address(flags, "http", HTTP_PORT),
                flags.words("host-whitelist"),
                address(flags, "dns", DNS_PORT),
                flags.value("domain", "consul"),
                flags.value("datacenter", "dc1"),
                flags.path("data-dir", "althing-agent"),
                networks.isEmpty() ? ownNetworks : ownNetworks + "," + networks,
                flags.isSet(SCRIPTS),
                flags.isSet("leave"),
                flags.file("config-dir"),
                flags.parsed("recursors", Recursors::parse),
                flags.parsed("recursion-networks", TargetNetworks::parse));
        flags.end();
        if (gossip.getAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException("--gossip needs the address at which other agents reach this one");
        }
        if (keyFile == null && !options.gossip.getAddress().isLoopbackAddress()) {
            throw new IllegalArgumentException("--gossip " + options.gossipAddress()
                    + " needs --key-file: without a key, any machine could report others as failed");
        }
        return options;
    }

    private static String token(AgentFlags flags, Map<String, String> environment) {
        String ofVariable = environment.getOrDefault("ALTHING_AGENT_TOKEN", "");
        String token = flags.value("token", ofVariable);
        if (!ofVariable.isEmpty() && !token.equals(ofVariable)) {
            throw new IllegalArgumentException(
                    "--token and ALTHING_AGENT_TOKEN have different values: remove one of them");
        }
        return token;
    }

    private static InetSocketAddress address(AgentFlags flags, String name, int port) {
        String value = flags.value(name, "127.0.0.1:" + port);
        try {
            return address(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--" + name + " " + value + ": " + e.getMessage(), e);
        }
    }

    /// Parses and resolves `HOST:PORT`. An IPv6 address must be in brackets.
    static InetSocketAddress address(String hostAndPort) {
        URI uri = URI.create("tcp://" + hostAndPort);
        if (uri.getHost() == null || uri.getPort() < 0) {
            throw new IllegalArgumentException("not of the form HOST:PORT");
        }
        var address = new InetSocketAddress(uri.getHost().replaceAll("[\\[\\]]", ""), uri.getPort());
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("unknown host");
        }
        return address;
    }

    /// Returns the gossip address as the `HOST:PORT` text that is announced to other agents.
    String gossipAddress() {
        return text(gossip);
    }

    static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /// Reads the gossip keys from the key file, or returns the public default key if there is no
    /// key file.
    ///
    /// @throws IllegalArgumentException if a key is invalid
    /// @throws IOException if the file cannot be read
    GossipKeys keys() throws IOException {
        return GossipKeys.parse(keyFile == null ? List.of(LOOPBACK_KEY) : Files.readAllLines(keyFile));
    }
}
