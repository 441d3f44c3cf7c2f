package io.althing.cli.local;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// A protocol with ports of its own that members on this machine serve. The launcher does not have
/// the server's classes, so it reads the protocols from `protocols.txt`, which is generated from
/// their modules.
///
/// @param label its name in flags and logs
/// @param ports the main port comes first
/// @param flags what the launcher adds to the command line while the protocol is on
public record LocalProtocol(String label, List<Port> ports, List<String> flags) {
    private static final List<LocalProtocol> ALL = load();

    /// @param number the port at m1
    /// @param hint the text before the addresses in the launcher's output; empty if it omits this port
    /// @param scheme the text before each address
    /// @param separator the text between two addresses
    /// @param addressesFlag the flag that takes the addresses of all members; empty if there is none
    public record Port(int number, String hint, String scheme, String separator, String addressesFlag) {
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

    /// Returns nothing for the protocol of a plug-in.
    static Optional<LocalProtocol> find(String label) {
        return ALL.stream().filter(protocol -> protocol.label.equals(label)).findFirst();
    }

    /// @throws IllegalArgumentException if the server has no such protocol
    public static LocalProtocol named(String label) {
        return find(label).orElseThrow(() -> new IllegalArgumentException("there is no protocol " + label));
    }

    /// Returns addresses of the main port as the clients expect them.
    public String join(List<String> addresses) {
        return ports.getFirst().join(addresses);
    }

    /// Returns the settings that point clients to the members, one for each kind of client.
    ///
    /// @param members those that serve the protocol
    /// @param addresses where these members have opened the main port
    List<String> hints(List<LocalMember> members, List<String> addresses) {
        List<String> hints = new ArrayList<>(List.of(ports.getFirst().hint + join(addresses)));
        for (Port port : ports.subList(1, ports.size())) {
            if (!port.hint.isEmpty()) {
                hints.add(port.hint
                        + port.join(members.stream()
                                .map(member -> LocalMember.HOST + ":" + port.at(member))
                                .toList()));
            }
        }
        return hints;
    }

    private static List<LocalProtocol> load() {
        var gson = new Gson();
        try (InputStream file = Objects.requireNonNull(LocalProtocol.class.getResourceAsStream("protocols.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> gson.fromJson(line, LocalProtocol.class))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
