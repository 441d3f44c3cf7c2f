package io.althing.architecture.generated;

import io.althing.platform.settings.ProtocolPort.AddressFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The generated lines of the Helm chart.
final class ChartSections {
    private ChartSections() {}

    static List<String> values() {
        return DeclaredPort.protocols().stream()
                .map(protocol -> protocol.name() + ": {enabled: false, requireTls: false}")
                .toList();
    }

    /// JSON has no comments for markers, so this finds the lines by their form.
    static String withCurrentSchema(String schema) {
        String reference = "{\"$ref\": \"#/definitions/protocol\"}";
        String lines = DeclaredPort.protocols().stream()
                .map(protocol -> "        \"" + protocol.name() + "\": " + reference)
                .collect(Collectors.joining(",\n", "", "\n"));
        return schema.replaceFirst("( +\"\\w+\": \\Q" + reference + "\\E,?\n)+", lines.replace("$", "\\$"));
    }

    static List<String> ports() {
        List<String> lines = new ArrayList<>(List.of("{{- $known := list"));
        for (DeclaredPort port : DeclaredPort.all()) {
            lines.add("  (dict \"of\" \"%s\" \"name\" \"%s\" \"port\" %d \"flag\" \"%s\"%s)"
                    .formatted(
                            port.protocol().name(),
                            port.nameInKubernetes(),
                            port.number(),
                            port.flag(),
                            port.port().isUdp() ? " \"protocol\" \"UDP\"" : ""));
        }
        lines.add("}}");
        return lines;
    }

    static List<String> addresses() {
        List<String> lines = new ArrayList<>();
        for (DeclaredPort port : DeclaredPort.all()) {
            AddressFormat variable = port.port().variable();
            if (variable != null) {
                lines.add("{{- if $protocols." + port.protocol().name() + ".enabled }}");
                lines.add(variable.label() + ": {{ " + address(port, variable) + " }}");
                lines.add("{{- end }}");
            }
        }
        return lines;
    }

    private static String address(DeclaredPort port, AddressFormat format) {
        String scheme = format.scheme().equals("http://")
                ? "(ternary \"https://\" \"http://\" $protocols.%s.requireTls) "
                        .formatted(port.protocol().name())
                : format.scheme().isEmpty() ? "" : "\"" + format.scheme() + "\" ";
        return format.separator().isEmpty()
                ? "print %s$any \":%d\"".formatted(scheme, port.number())
                : "include \"althing.forEachMember\" (list . (print %s$member \":%d\") \"%s\")"
                        .formatted(scheme, port.number(), format.separator());
    }
}
