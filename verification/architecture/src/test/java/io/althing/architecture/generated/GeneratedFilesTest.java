package io.althing.architecture.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.GsonBuilder;
import io.althing.cli.local.LocalProtocol;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolPort.AddressFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Compares the committed lists of protocols and features with their declarations, or writes them.
/// In a file, the generated lines are between the comments `generated: NAME` and `end`.
class GeneratedFilesTest {
    private static final String REWRITE = "./althing test --only GeneratedFilesTest -Dgenerated.rewrite=true";
    private static final Path ROOT = Path.of("../..");

    @Test
    void theFilesHaveTheListsOfTheDeclarations() throws IOException {
        List<String> outdated = new ArrayList<>();
        for (var file : files().entrySet()) {
            Path path = ROOT.resolve(file.getKey());
            String text = Files.readString(path);
            String current = file.getValue().apply(text);
            if (current.equals(text)) {
                continue;
            }
            if (Boolean.getBoolean("generated.rewrite")) {
                Files.writeString(path, current);
            } else {
                outdated.add(file.getKey());
            }
        }
        assertThat(outdated).as("write these files again: " + REWRITE).isEmpty();
    }

    @Test
    void everySettingThatOpensAPortIsDeclaredAsOne() {
        for (ProtocolModule protocol : DeclaredPort.protocols()) {
            assertThat(protocol.ports().stream().<Object>map(ProtocolPort::setting))
                    .as("ports() of " + protocol.name())
                    .containsExactlyInAnyOrderElementsOf(protocol.settings().stream()
                            .filter(setting -> setting.defaultValue().matches("(tcp|udp)://.*"))
                            .toList());
        }
    }

    @Test
    void portsFitKubernetesAndTheOffsetsOfLocalMembers() {
        List<DeclaredPort> all = DeclaredPort.all();
        assertThat(all).extracting(DeclaredPort::inDocker).doesNotHaveDuplicates();
        assertThat(all).extracting(DeclaredPort::number).allMatch(number -> number >= 1024 && number <= 9999);
        assertThat(all)
                .extracting(DeclaredPort::nameInKubernetes)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.length() <= 15, "at most 15 characters: see ProtocolPort.named");
    }

    /// Returns for each file the function that brings its text up to date.
    private static Map<String, UnaryOperator<String>> files() throws IOException {
        var simulator = SimulatorSections.read(ROOT);
        Map<String, UnaryOperator<String>> files = new LinkedHashMap<>();
        files.put(
                "ops/compose/compose.yaml",
                sections(Map.of(
                        "compose-settings", ComposeSections.settings(),
                        "compose-published-m1", ComposeSections.publishedAt("", 2379),
                        "compose-published-m2", ComposeSections.publishedAt("1", 22379),
                        "compose-published-m3", ComposeSections.publishedAt("2", 32379),
                        "compose-ports-m1", ComposeSections.ports(""),
                        "compose-ports-m2", ComposeSections.ports("1"),
                        "compose-ports-m3", ComposeSections.ports("2"))));
        files.put("ops/compose/example.env", sections(Map.of("compose-variables", ComposeSections.variables())));
        files.put("ops/image/image.properties", sections(Map.of("image-ports", imagePorts())));
        files.put("ops/systemd/althing.env", sections(Map.of("systemd-settings", systemdSettings())));
        files.put("ops/helm/althing/values.yaml", sections(Map.of("chart-values", ChartSections.values())));
        files.put("ops/helm/althing/values.schema.json", ChartSections::withCurrentSchema);
        files.put(
                "ops/helm/althing/templates/_names.tpl",
                sections(Map.of("chart-ports", ChartSections.ports(), "chart-addresses", ChartSections.addresses())));
        files.put(
                "programs/ctl/src/main/resources/io/althing/cli/local/protocols.txt",
                sections(Map.of("launcher", localProtocols())));
        files.put(
                "verification/simulation/pom.xml",
                sections(Map.of(
                        "simulator-dependencies", simulator.dependencies(),
                        "simulator-resources", simulator.resources(),
                        "simulator-sources", simulator.sources())));
        files.put(
                "verification/simulation/src/main/resources/META-INF/services/io.althing.simulation.FeatureSimulation",
                simulator::withCurrentWorkloads);
        return files;
    }

    private static UnaryOperator<String> sections(Map<String, List<String>> linesByName) {
        return text -> {
            String current = text;
            for (var section : linesByName.entrySet()) {
                current = withSection(current, section.getKey(), section.getValue());
            }
            return current;
        };
    }

    /// The lines get the indentation of the markers.
    private static String withSection(String text, String name, List<String> lines) {
        Matcher marked = Pattern.compile("(?m)^( *)(.*)generated: " + name + "(| .*)\\n((?s:.*?))^\\1\\2end\\3$")
                .matcher(text);
        assertThat(marked.find()).as("the markers of the section " + name).isTrue();
        String body = lines.stream().map(line -> marked.group(1) + line + "\n").collect(Collectors.joining());
        return text.substring(0, marked.start(4)) + body + text.substring(marked.end(4));
    }

    private static List<String> imagePorts() {
        return List.of(DeclaredPort.all().stream()
                .map(DeclaredPort::inDocker)
                .collect(Collectors.joining(" ", "protocol-ports=", "")));
    }

    private static List<String> systemdSettings() {
        List<String> lines = new ArrayList<>();
        lines.add(DeclaredPort.protocols().stream()
                .map(ProtocolModule::name)
                .collect(Collectors.joining(",", "#ALTHING_PROTOCOLS=", "")));
        lines.add("#ALTHING_LISTEN=0.0.0.0");
        return lines;
    }

    private static List<String> localProtocols() {
        return DeclaredPort.protocols().stream()
                .filter(protocol -> !protocol.ports().isEmpty())
                .map(protocol -> new LocalProtocol(
                        protocol.name(),
                        DeclaredPort.of(protocol).stream()
                                .map(GeneratedFilesTest::localPort)
                                .toList(),
                        protocol.localFlags()))
                .map(new GsonBuilder().disableHtmlEscaping().create()::toJson)
                .toList();
    }

    private static LocalProtocol.Port localPort(DeclaredPort declared) {
        var hint = Objects.requireNonNullElse(declared.port().hint(), new AddressFormat("", "", ","));
        return new LocalProtocol.Port(
                declared.number(), hint.label(), hint.scheme(), hint.separator(), declared.flag());
    }
}
