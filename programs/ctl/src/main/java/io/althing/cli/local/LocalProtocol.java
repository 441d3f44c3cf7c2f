package io.althing.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.api.mapping.PackagedFiles;
import io.althing.cli.terminal.JsonInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Describes a protocol that has its own ports, for starting members on this machine. The launcher
/// does not have the server's classes, so it reads these descriptions from `protocols.txt`, which
/// is generated from the protocol modules.
///
/// @param label the name of the protocol in flags and logs
/// @param ports the ports of the protocol, the main port first
/// @param flags the flags that the launcher adds to a member's command line if the protocol is
///     enabled
public record LocalProtocol(String label, List<Port> ports, List<String> flags) {
    private static final List<LocalProtocol> ALL = load();

    /// One port of a protocol, and how the launcher prints its addresses.
    ///
    /// @param number the port number on the first member, m1
    /// @param hint the text before the addresses in the launcher's output; empty if the output
    ///     omits this port
    /// @param scheme the text before each address
    /// @param separator the text between two addresses
    /// @param flag the flag of `serve` that moves the port, without dashes
    public record Port(int number, String hint, String scheme, String separator, String flag) {
        int at(LocalMember member) {
            return number + member.portOffset();
        }

        String join(List<String> addresses) {
            return addresses.stream().map(scheme::concat).collect(Collectors.joining(separator));
        }
    }

    static List<LocalProtocol> all() {
        return ALL;
    }

    /// Returns the protocol with this name. Returns empty if it is unknown, as the protocol of a
    /// plug-in is.
    static Optional<LocalProtocol> find(String label) {
        return ALL.stream().filter(protocol -> protocol.label.equals(label)).findFirst();
    }

    /// Returns the protocol with this name.
    ///
    /// @throws IllegalArgumentException if the server has no such protocol
    public static LocalProtocol named(String label) {
        return find(label).orElseThrow(() -> new IllegalArgumentException("there is no protocol " + label));
    }

    /// Formats addresses of the main port as the list that this protocol's clients expect.
    public String join(List<String> addresses) {
        return ports.getFirst().join(addresses);
    }

    /// Returns the settings with which clients connect to the members, one for each kind of client.
    ///
    /// @param members the members that serve the protocol
    /// @param addresses the addresses of the main port on those members
    /// @param host the host of the other ports
    List<String> hints(List<LocalMember> members, List<String> addresses, String host) {
        List<String> hints = new ArrayList<>(List.of(ports.getFirst().hint + join(addresses)));
        for (Port port : ports.subList(1, ports.size())) {
            if (!port.hint.isEmpty()) {
                hints.add(port.hint
                        + port.join(members.stream()
                                .map(member -> host + ":" + port.at(member))
                                .toList()));
            }
        }
        return hints;
    }

    private static List<LocalProtocol> load() {
        return PackagedFiles.text(LocalProtocol.class, "protocols.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> parse(JsonInput.parse(line)))
                .toList();
    }

    private static LocalProtocol parse(JsonNode line) {
        var ports = line.get("ports")
                .valueStream()
                .map(port -> new Port(
                        port.get("number").asInt(),
                        port.get("hint").asText(),
                        port.get("scheme").asText(),
                        port.get("separator").asText(),
                        port.get("flag").asText()));
        var flags = line.get("flags").valueStream().map(JsonNode::asText);
        return new LocalProtocol(line.get("label").asText(), ports.toList(), flags.toList());
    }
}
