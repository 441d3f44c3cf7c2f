package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that no native call and no stored field escapes [EveryFieldTest] and its continuations.
class FieldCoverageTest {
    private static final Path LISTS = Path.of("../../programs/ctl/src/integration/resources/fields");
    private static final Pattern SERVICE = Pattern.compile("(?m)^service (\\w+)");
    private static final Pattern TRACE = Pattern.compile("\\btrace\\((\\w+)Grpc\\.get(\\w+)Method\\(\\)\\)");

    @Test
    void everyNativeCallIsTracedOrListedWithAReason() throws Exception {
        Set<String> traced = new TreeSet<>();
        matches(Path.of("../../programs/ctl/src/integration/java/io/althing/cli"), "FieldTest.java", TRACE)
                .forEach(each -> traced.add(each.group(1) + "." + each.group(2)));
        List<String> named = new ArrayList<>(traced);
        for (String entry : entries("untraced-calls.txt")) {
            assertThat(entry).as("an entry with a reason").contains(" - ");
            named.addAll(List.of(entry.split(" - ")[0].split(" ")));
        }

        assertThat(calls())
                .as("trace each native call, or else name it in %s/untraced-calls.txt", LISTS)
                .extracting(each -> each.getService().getName() + "." + each.getName())
                .containsExactlyInAnyOrderElementsOf(named);
    }

    @Test
    void everyStoredFieldIsInTheNativeApiOrListedWithAReason() throws Exception {
        assertThat(findings(schemas())).as("see %s/stored-fields.txt", LISTS).isEmpty();
    }

    @Test
    void aNewStoredFieldIsNoticed() throws Exception {
        List<String> schema = schemas();
        schema.add("Topic: 90 ownerTeam text since 2");
        schema.add("Invoice: 1 name text since 2");

        assertThat(findings(schema)).containsExactly("Invoice/name is lost", "Topic/ownerTeam is lost");
    }

    @Test
    void aFieldOfARowThatOnlyRequestsHaveIsNoticed() throws Exception {
        List<String> schema = schemas();
        schema.add("state machine 8: 90 seeks text -> MessagingOperation.DeleteTopic since 2");

        assertThat(findings(schema)).containsExactly("MessagingOperation.DeleteTopic/topic is lost");
    }

    private static List<String> findings(List<String> schema) throws Exception {
        Map<String, Descriptor> responses = new HashMap<>();
        Map<String, Descriptor> all = new HashMap<>();
        for (MethodDescriptor call : calls()) {
            collect(call.getOutputType(), responses);
            collect(call.getOutputType(), all);
            collect(call.getInputType(), all);
        }
        return new StoredFields(schema, entries("stored-fields.txt")).findings(all, responses.keySet());
    }

    private static void collect(Descriptor message, Map<String, Descriptor> byName) {
        if (!message.equals(byName.put(message.getName(), message))) {
            message.getFields().stream()
                    .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                    .forEach(field -> collect(field.getMessageType(), byName));
        }
    }

    /// `StoredFormatTest` keeps these files equal to what the state machines store.
    private static List<String> schemas() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> features = Files.list(Path.of("../../features"))) {
            for (Path file : features.map(each -> each.resolve("schema.txt"))
                    .filter(Files::exists)
                    .toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }

    private static List<MethodDescriptor> calls() throws IOException, ReflectiveOperationException {
        List<MethodDescriptor> calls = new ArrayList<>();
        for (MatchResult name : matches(Path.of("../../api/src/main/proto/althing/v1"), ".proto", SERVICE)) {
            var service = (ServiceDescriptor) Class.forName("io.althing.api.v1." + name.group(1) + "Grpc")
                    .getMethod("getServiceDescriptor")
                    .invoke(null);
            calls.addAll(((ProtoServiceDescriptorSupplier) service.getSchemaDescriptor())
                    .getServiceDescriptor()
                    .getMethods());
        }
        return calls;
    }

    private static List<MatchResult> matches(Path folder, String suffix, Pattern pattern) throws IOException {
        List<MatchResult> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(suffix)).toList()) {
                pattern.matcher(Files.readString(file)).results().forEach(found::add);
            }
        }
        return found;
    }

    /// Returns the lines of a list without its comments. An indented line continues the one before.
    private static List<String> entries(String name) throws IOException {
        return Files.readString(LISTS.resolve(name))
                .replaceAll("\\R +", " ")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
