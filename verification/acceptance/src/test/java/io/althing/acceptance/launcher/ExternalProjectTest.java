package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A separate project depends on the SDK, the testkit and the starter as docs/use/java-sdk.md describes,
/// and finds them where `./althing install` puts them.
@Timeout(300)
@Tag("thorough")
class ExternalProjectTest {
    private static final String PROGRAM = """
            import io.althing.client.Althing;

            final class Greeting {
                static String greet(Althing althing) {
                    althing.kv().put("greeting", "hello").await();
                    return althing.kv().get("greeting").await().orElseThrow().value().utf8();
                }
            }
            """;

    private static final String TEST = """
            import io.althing.client.Althing;
            import io.althing.testkit.AlthingTest;
            import org.junit.jupiter.api.Assertions;
            import org.junit.jupiter.api.Test;

            @AlthingTest(members = 1)
            class GreetingTest {
                @Test
                void greets(Althing althing) {
                    Assertions.assertEquals("hello", Greeting.greet(althing));
                }
            }
            """;

    @TempDir
    Path root;

    /// Links the libraries of the local repository, and Althing's modules as this build made them.
    private static void fill(SymlinkFolder repository, SymlinkFolder io) throws IOException {
        Path real = Path.of(System.getProperty("maven.libraries"));
        repository.addAllOf(real, Set.of("io"));
        io.addAllOf(LauncherTest.CHECKOUT.resolve("build/target/repository/io"), Set.of());
        io.addAllOf(real.resolve("io"), Set.of());
    }

    private static String match(Path file, String pattern) throws IOException {
        Matcher matcher = Pattern.compile(pattern, Pattern.DOTALL).matcher(Files.readString(file));
        assertThat(matcher.find()).as("%s has %s", file, pattern).isTrue();
        return matcher.group(1);
    }

    /// The plugins of Althing's build, which are in the local repository already.
    private static String plugins() throws IOException {
        StringBuilder plugins = new StringBuilder();
        for (String name : List.of("maven-resources-plugin", "maven-compiler-plugin", "maven-surefire-plugin")) {
            String version =
                    match(LauncherTest.CHECKOUT.resolve("pom.xml"), name + "</artifactId>\\s*<version>([^<]+)");
            plugins.append(
                    "<plugin><artifactId>%s</artifactId><version>%s</version></plugin>".formatted(name, version));
        }
        return plugins.toString();
    }

    private static String pom() throws IOException {
        String dependencies = match(LauncherTest.CHECKOUT.resolve("docs/use/java-sdk.md"), "```xml\n(.*?)```");
        String others = Stream.of("althing-client-kotlin", "althing-spring-boot-starter")
                .map("<dependency><groupId>io.althing</groupId><artifactId>%s</artifactId></dependency>"::formatted)
                .reduce("", String::concat);
        return """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                <modelVersion>4.0.0</modelVersion>
                <groupId>org.example</groupId>
                <artifactId>greeting</artifactId>
                <version>1</version>
                <properties>
                <maven.compiler.release>25</maven.compiler.release>
                <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                </properties>
                %s
                <build><plugins>%s</plugins></build>
                </project>
                """.formatted(
                dependencies.replaceFirst("(?s)(.*)</dependencies>", "$1" + others + "</dependencies>"), plugins());
    }

    /// @return the output of Maven, which must succeed
    private static String tested(Path program, Path repository) throws IOException, InterruptedException {
        List<String> maven = new ArrayList<>(
                List.of("mvn", "-B", "-Dmaven.repo.local=" + repository, "-DargLine=-XX:TieredStopAtLevel=1", "test"));
        if (System.getProperty("maven.settings").equals("offline=true")) {
            maven.add("--offline");
        }
        return ChildProgram.of(maven)
                .in(program)
                .environment("JAVA_HOME", System.getProperty("java.home"))
                .environment("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .limit(Duration.ofMinutes(10))
                .run()
                .orThrow();
    }

    @Test
    void aProgramElsewhereIsBuiltAndTestedAsThePageSays() throws Exception {
        Path program = Files.createDirectory(root.resolve("program"));
        Files.writeString(program.resolve("pom.xml"), pom());
        Files.writeString(
                Files.createDirectories(program.resolve("src/main/java")).resolve("Greeting.java"), PROGRAM);
        Files.writeString(
                Files.createDirectories(program.resolve("src/test/java")).resolve("GreetingTest.java"), TEST);
        try (SymlinkFolder repository = SymlinkFolder.create(root.resolve("repository"));
                SymlinkFolder io = SymlinkFolder.create(repository.path().resolve("io"))) {
            fill(repository, io);
            assertThat(tested(program, repository.path())).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        }
    }
}
