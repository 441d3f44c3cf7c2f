package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The content of a file `/etc/resolv.conf`.
///
/// @param options words such as `ndots:5`
public record ResolverFile(List<String> servers, List<String> searches, List<String> options) {
    private static final Path MACHINE = Path.of("/etc/resolv.conf");

    /// Returns the settings of this machine.
    public static ResolverFile ofMachine() throws IOException {
        List<String> lines =
                Files.exists(MACHINE) ? Files.readAllLines(MACHINE, StandardCharsets.ISO_8859_1) : List.of();
        return new ResolverFile(words(lines, "nameserver"), words(lines, "search"), words(lines, "options"));
    }

    private static List<String> words(List<String> lines, String keyword) {
        return lines.stream()
                .map(line -> List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+")))
                .filter(words -> words.getFirst().equals(keyword))
                .flatMap(words -> words.stream().skip(1))
                .toList();
    }

    /// Returns the settings of a pod, from its `dnsPolicy` and its `dnsConfig`.
    ///
    /// @param outside the settings with which this pod reaches the resolvers of the machine
    public static ResolverFile ofPod(JsonNode pod, ResolverFile outside) {
        String policy = pod.at("/spec/dnsPolicy").asText("ClusterFirst");
        ResolverFile base;
        if (policy.equals("None")) {
            base = new ResolverFile(List.of(), List.of(), List.of());
        } else if (policy.equals("Default") || pod.at("/spec/hostNetwork").asBoolean()) {
            base = outside;
        } else {
            base = new ResolverFile(
                    List.of(PodNetwork.NAME_SERVER.getHostAddress()),
                    List.of(Metadata.namespace(pod) + ".svc.cluster.local", "svc.cluster.local", "cluster.local"),
                    List.of("ndots:5"));
        }
        return base.with(pod.at("/spec/dnsConfig"));
    }

    private ResolverFile with(JsonNode config) {
        Map<String, String> byName = new LinkedHashMap<>();
        options.forEach(each -> byName.put(each.split(":", 2)[0], each));
        for (JsonNode option : config.path("options")) {
            String name = option.path("name").asText();
            byName.put(
                    name,
                    option.hasNonNull("value")
                            ? name + ":" + option.path("value").asText()
                            : name);
        }
        return new ResolverFile(
                joined(servers, config.path("nameservers")),
                joined(searches, config.path("searches")),
                List.copyOf(byName.values()));
    }

    private static List<String> joined(List<String> first, JsonNode more) {
        return Stream.concat(first.stream(), ObjectJson.texts(more).stream())
                .distinct()
                .toList();
    }

    public String text() {
        return (searches.isEmpty() ? "" : "search " + String.join(" ", searches) + "\n")
                + servers.stream().map(each -> "nameserver " + each + "\n").collect(Collectors.joining())
                + (options.isEmpty() ? "" : "options " + String.join(" ", options) + "\n");
    }
}
