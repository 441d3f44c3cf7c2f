package io.althing.agent.node;

import io.althing.agent.flags.AgentFlags;
import io.althing.agent.node.oci.OciSettings;
import io.althing.agent.node.pod.MissingProtections;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.feature.kubernetes.object.ServiceRanges;
import io.althing.platform.settings.ListenUrl;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of an agent that runs as a Kubernetes node.
///
/// @param token the bearer token; empty for none
/// @param containers null if pods are plain processes
/// @param taints the parsed taints; the groups 1 to 3 of each match are key, value and effect
/// @param capacity resource amounts that override the detected capacity of the machine
/// @param logPort the port at which members fetch logs; 0 for any free port
/// @param searchPath the `PATH` of containers
public record NodeOptions(
        String name,
        List<URI> servers,
        String token,
        @Nullable Path tokenFile,
        @Nullable Path authorityFile,
        boolean runsCommands,
        boolean usesNamespaces,
        @Nullable OciSettings containers,
        Set<String> ignoredProtections,
        Set<String> privilegedNamespaces,
        Set<String> loadBalancerPorts,
        InetAddress address,
        Map<String, String> labels,
        List<MatchResult> taints,
        Map<String, String> capacity,
        int firstPodPort,
        int lastPodPort,
        int logPort,
        Duration lease,
        Path dataDirectory,
        String searchPath) {
    public static final String USAGE = """
            usage: althing agent --node --server URL,... [flags]

              --server URL,...       members of the cluster: where they serve the Kubernetes API, for example
                                     https://10.0.0.1:6443
              --enable-commands      run the commands of pods: each user who may create a pod can then run any
                                     command as the user of the agent. Without it, the node only serves Services
              --containers           run pods from their images in containers, instead of as plain processes;
                                     needs root, runc, skopeo, umoci, slirp4netns and the CNI plug-ins
              --image-dir DIR        a folder with OCI archives (*.tar), which take precedence over registries
              --image-keep-seconds N how long an unused image stays; default: 86400
              --insecure-registries HOST:PORT,...
                                     registries that need no TLS or no valid certificate
              --privileged-namespaces NAME,...
                                     namespaces whose pods may access the machine: privileged containers, host
                                     paths, local volumes, and the plain processes of a team
              --load-balancer-ports [NAMESPACE:]PORT,...
                                     ports of --address that Services of the type LoadBalancer may open; without
                                     a namespace, for all namespaces that belong to no team; default: none
              --ignore-protections NAME,...
                                     run pods although they ask for these protections, which the node cannot
                                     enforce, for example limits,seccompProfile; default: such pods do not start
              --no-pod-namespaces    give pods no own /etc/hosts, host name, process ids and /var/run/secrets
              --name NAME            the name of the Node; by default the host name
              --address IP           where other machines reach pods, node ports and logs; default: 127.0.0.1
              --labels KEY=VALUE,... labels of the Node
              --taints KEY=VALUE:EFFECT,...
                                     taints of a new Node
              --capacity NAME=AMOUNT,...
                                     what pods may request; default: cpu, memory and disk of the machine, pods=110
              --pod-ports FIRST-LAST the ports that are assigned to pods; default: 23000-25999
              --log-port PORT        where members fetch logs; default: any free port
              --lease-seconds N      seconds without a heartbeat after which the node is not ready; default: 40
              --token-file FILE      a file with the bearer token or USER:PASSWORD; or set $ALTHING_AGENT_TOKEN
              --cacert FILE          the certificate authority of the members
              --data-dir DIR         for the volumes and logs of pods; default: althing-node
            """;

    private static final String COMMANDS = "enable-commands";
    private static final String NO_NAMESPACES = "no-pod-namespaces";
    private static final int PORT_MAX = 65_535;
    private static final Pattern TAINT = Pattern.compile("([^=:]+)=?([^:]*):(NoSchedule|PreferNoSchedule|NoExecute)");

    /// Returns whether the arguments of `althing agent` select the node agent, which `--node`
    /// without a value does. With a value, `--node` sets the name of a Consul agent.
    public static boolean isSelected(List<String> arguments) {
        int next = arguments.indexOf("--node") + 1;
        return next > 0 && (next == arguments.size() || arguments.get(next).startsWith("-"));
    }

    /// Parses the command line of the node agent.
    ///
    /// @throws IllegalArgumentException if the arguments are invalid; the message names the flag
    public static NodeOptions parse(List<String> arguments, Map<String, String> environment) {
        var flags = new AgentFlags(arguments, Set.of("node", "containers", COMMANDS, NO_NAMESPACES));
        flags.isSet("node");
        String[] ports = flags.value("pod-ports", "23000-25999").split("-", 2);
        int firstPort = number("--pod-ports", ports[0], 1, PORT_MAX);
        OciSettings containers = containers(flags);
        List<URI> servers = flags.servers("https://10.0.0.1:6443");
        flags.requireTlsFor(servers, "cacert");
        String token = environment.getOrDefault("ALTHING_AGENT_TOKEN", "");
        if (!token.isEmpty() && flags.isGiven("token-file")) {
            throw new IllegalArgumentException(
                    "ALTHING_AGENT_TOKEN has no effect with --token-file: remove one of them");
        }
        var options = new NodeOptions(
                flags.value("name", ListenUrl.localHostName().toLowerCase(Locale.ROOT)),
                servers,
                token,
                flags.file("token-file"),
                flags.file("cacert"),
                flags.isSet(COMMANDS) || containers != null,
                !flags.isSet(NO_NAMESPACES),
                containers,
                Set.copyOf(flags.words("ignore-protections")),
                Set.copyOf(flags.words("privileged-namespaces")),
                loadBalancerPorts(flags),
                address(flags.value("address", "127.0.0.1")),
                pairs(flags, "labels"),
                flags.words("taints").stream().map(NodeOptions::taint).toList(),
                pairs(flags, "capacity"),
                firstPort,
                number("--pod-ports", ports[ports.length - 1], firstPort, PORT_MAX),
                number("--log-port", flags.value("log-port", "0"), 0, PORT_MAX),
                Duration.ofSeconds(number("--lease-seconds", flags.value("lease-seconds", "40"), 2, 3600)),
                flags.path("data-dir", "althing-node").toAbsolutePath(),
                environment.getOrDefault("PATH", "/usr/local/bin:/usr/bin:/bin") + ":"
                        + Path.of(System.getProperty("java.home"), "bin"));
        flags.end();
        if (!MissingProtections.NAMES.containsAll(options.ignoredProtections)) {
            throw new IllegalArgumentException(
                    "--ignore-protections accepts only " + String.join(",", MissingProtections.NAMES));
        }
        if (!options.capacity.values().stream()
                .allMatch(amount -> Quantity.parse(amount).isPresent())) {
            throw new IllegalArgumentException("--capacity needs amounts such as cpu=2,memory=4Gi,pods=20");
        }
        return options;
    }

    private static @Nullable OciSettings containers(AgentFlags flags) {
        var settings = new OciSettings(
                flags.file("image-dir"),
                flags.words("insecure-registries"),
                Duration.ofSeconds(
                        number("--image-keep-seconds", flags.value("image-keep-seconds", "86400"), 0, 999_999_999)));
        if (flags.isSet("containers")) {
            return settings;
        } else if (!settings.equals(new OciSettings(null, List.of(), Duration.ofDays(1)))) {
            throw new IllegalArgumentException("the flags for images and registries need --containers");
        }
        return null;
    }

    private static Set<String> loadBalancerPorts(AgentFlags flags) {
        Set<String> words = new TreeSet<>();
        for (String word : flags.words("load-balancer-ports")) {
            int colon = word.indexOf(':');
            int port = number("--load-balancer-ports", word.substring(colon + 1), 1, PORT_MAX);
            if (ServiceRanges.hasNodePort(port)) {
                throw new IllegalArgumentException(
                        "--load-balancer-ports has " + port + ", which is reserved for node ports");
            }
            words.add(word.substring(0, colon + 1) + port);
        }
        return words;
    }

    private static int number(String flag, String text, int min, int max) {
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
            throw new IllegalArgumentException(
                    flag + " has \"" + text + "\" where a number from " + min + " to " + max + " is expected");
        }
        return Integer.parseInt(text);
    }

    private static InetAddress address(String text) {
        if (!text.matches("[1-9]\\d{0,2}(\\.\\d{1,3}){3}")) {
            throw new IllegalArgumentException(
                    "--address needs the IPv4 address at which other machines reach this one");
        }
        return InetAddress.ofLiteral(text);
    }

    private static Map<String, String> pairs(AgentFlags flags, String name) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : flags.words(name)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("--" + name + " has \"" + pair + "\" where NAME=VALUE is expected");
            }
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return pairs;
    }

    private static MatchResult taint(String text) {
        Matcher taint = TAINT.matcher(text);
        if (!taint.matches()) {
            throw new IllegalArgumentException(
                    "--taints has \"" + text + "\" where a taint such as gpu=yes:NoSchedule is expected");
        }
        return taint.toMatchResult();
    }

    /// Returns only the name of the node, so that the token is never printed.
    @Override
    public String toString() {
        return "node " + name;
    }
}
