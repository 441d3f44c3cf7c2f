package io.althing.architecture.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the interfaces of this build with the *baseline*, which describes the last release.
/// docs/understand/compatibility.md has the promise that this test keeps.
class ReleasedApiTest {
    private static final Path ROOT = Path.of("../..");
    private static final String FOLDER = "verification/architecture/src/test/resources/baseline/";
    private static final String HEAD = """
            # The baseline of the last release. ReleasedApiTest writes it, and compares each build with it.
            # A build must keep each line, and must not add a line with "!" to an existing entry.
            """;
    private static final String ADVICE = """
            These changes break users of the last release:

              %s

            Keep the old form beside the new one, and deprecate it. Give a new method of an interface a default.
            Only if the part is a preview, edit its lines in %s, and describe the change in CHANGELOG.md.
            See "Change an API, a flag or a metric" in docs/contribute/extending.md.""";

    /// The types that are public only because other packages of the SDK use them. Methods that
    /// mention such a type are internal too.
    private static final Pattern INTERNAL = Pattern.compile(
            "\\bclient\\.(concurrent\\.|transaction\\.batch\\.|rpc\\.(?!(Answer|CallMeter|MemberHealth)\\b))");

    /// The types of the starter that applications use. Spring creates their objects.
    private static final Pattern OF_STARTER = Pattern.compile("spring\\.\\w+\\.(Althing(ConfigChanged|ConnectionDetails"
            + "|Listener|OptionsCustomizer|Properties)|Barrier|CurrentTransaction|JsonCodec|Leader|LeadershipAcquired"
            + "|LeadershipLost|Saga|Step|Tcc|TransactionalOutbox|Try)(\\$\\S+)?( (?!new\\().*)?");

    @Test
    void programsThatUseTheReleasedSdkStillCompileAndRun() throws IOException {
        List<Path> classes =
                List.of(ROOT.resolve("sdk/java/target/classes"), ROOT.resolve("sdk/spring/boot/target/classes"));
        compare("sdk.txt", JavaSurface.of(classes, ReleasedApiTest::isInternal));
    }

    @Test
    void testsThatUseTheReleasedEmbeddedServerStillCompileAndRun() throws IOException {
        List<Path> classes = List.of(ROOT.resolve("verification/embedded/target/classes"));
        compare("embedded.txt", JavaSurface.of(classes, text -> text.contains("LoopbackPorts")));
    }

    private static boolean isInternal(String text) {
        return INTERNAL.matcher(text).find()
                || text.startsWith("spring.") && !OF_STARTER.matcher(text).matches();
    }

    @Test
    void clientsOfTheReleasedProtoFilesStillWork() throws IOException, ReflectiveOperationException {
        List<FileDescriptor> files = new ArrayList<>();
        for (String name : namesIn("api/target/classes/io/althing/api/v1")) {
            // The class of a file is the only one with this method.
            if (name.matches("\\w+\\.class") && hasMethod(name, "registerAllExtensions")) {
                Class<?> type = Class.forName("io.althing.api.v1." + name.replace(".class", ""));
                files.add((FileDescriptor) type.getMethod("getDescriptor").invoke(null));
            }
        }
        assertThat(files)
                .map(file -> file.getName().replace("althing/v1/", ""))
                .containsExactlyInAnyOrderElementsOf(namesIn("api/src/main/proto/althing/v1"));
        compare("native-api.txt", ProtoSurface.of(files));
    }

    private static boolean hasMethod(String classFile, String method) throws IOException {
        return ClassFile.of()
                .parse(ROOT.resolve("api/target/classes/io/althing/api/v1").resolve(classFile))
                .methods()
                .stream()
                .anyMatch(each -> each.methodName().equalsString(method));
    }

    private static List<String> namesIn(String folder) throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve(folder))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Test
    void theReleasedFlagsCommandsAndMetricsStillExist() throws IOException {
        List<String> pages = new ArrayList<>();
        for (String page : List.of("reference/flags.md", "reference/metrics.md", "reference/commands.md")) {
            pages.add(Files.readString(ROOT.resolve("docs").resolve(page)));
        }
        compare("names.txt", ListedNames.of(pages));
    }

    /// The rewrite switch records additions. It does not accept a change that breaks the baseline.
    private static void compare(String name, Surface current) throws IOException {
        Path file = ROOT.resolve(FOLDER + name);
        List<String> breaks = Surface.parse(Files.readAllLines(file)).breaksIn(current);
        if (!breaks.isEmpty()) {
            throw new AssertionError(ADVICE.formatted(String.join("\n  ", breaks), FOLDER + name));
        }
        if (Boolean.getBoolean("baseline.rewrite")) {
            Files.writeString(file, HEAD + String.join("\n", current.lines()) + "\n");
        }
        assertThat(Surface.parse(Files.readAllLines(file)).lines())
                .as("the baseline %s", name)
                .isNotEmpty();
    }
}
