package io.althing.cli.migrate.compose;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/// An entry of a service's `ports` or `expose`.
///
/// @param node the entry as it is written, with its variables
/// @param address the address of the host, or an empty string for all addresses
/// @param published the port or range on the host, or an empty string for any port
/// @param target the port or range in the container; empty if a variable for it is not set
record Port(Node node, String address, String published, String target, String transport) {
    private static final Pattern SHORT_FORM = Pattern.compile("(?s)(?:(?:(.*):)?([^:]*):)?([^:/]*)(?:/(.*))?");
    private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");

    static Port of(Node node, Variables variables) {
        if (node instanceof MappingNode) {
            Map<String, Node> fields = Nodes.entries(node);
            String transport = variables.substitute(Nodes.text(fields.get("protocol")));
            return new Port(
                    node,
                    variables.substitute(Nodes.text(fields.get("host_ip"))),
                    variables.substitute(Nodes.text(fields.get("published"))),
                    variables.substitute(Nodes.text(fields.get("target"))),
                    transport.isEmpty() ? "tcp" : transport);
        }
        Matcher parts = SHORT_FORM.matcher(variables.substitute(Nodes.text(node)));
        if (!parts.matches()) {
            return new Port(node, "", "", "", "tcp");
        }
        return new Port(node, group(parts, 1, ""), group(parts, 2, ""), parts.group(3), group(parts, 4, "tcp"));
    }

    private static String group(Matcher parts, int number, String absent) {
        return parts.group(number) == null ? absent : parts.group(number);
    }

    boolean reaches(int containerPort) {
        return contains(target, containerPort);
    }

    boolean occupies(int hostPort) {
        return contains(published, hostPort);
    }

    private static boolean contains(String range, int port) {
        Matcher ends = RANGE.matcher(range);
        return ends.matches()
                && Integer.parseInt(ends.group(1)) <= port
                && port <= Integer.parseInt(group(ends, 2, ends.group(1)));
    }

    /// Returns a text that is equal for entries that mean the same.
    String meaning() {
        return target.isEmpty() ? Nodes.text(node) : address + ":" + published + ":" + target + "/" + transport;
    }
}
