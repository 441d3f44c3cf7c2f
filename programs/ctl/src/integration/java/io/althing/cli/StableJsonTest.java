package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.client.coordination.SessionOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.migration.OldSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Compares the JSON of `ctl` with recordings, which began with the output of version 1.0. Scripts
/// read this JSON, so a field may be added, but must keep its name, type and unit.
///
/// To record a new command, add its line to a file, and run the test with `-Dalthing.record=true`.
/// That never changes an existing recording.
@Timeout(240)
@Tag("extended")
class StableJsonTest {
    private static final Path FILES = Path.of("../../programs/ctl/src/integration/resources/json");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    private interface Run {
        List<JsonNode> output(String command) throws IOException;
    }

    /// A real member cannot repeat its times and ids, and sets many fields only in rare states.
    /// Generated responses allow an exact comparison, which also notices a changed unit.
    @Test
    void equalResponsesArePrintedWithEqualValues() throws IOException {
        var samples = new AtomicReference<SampleResponses>();
        try (var member = new SampleMember((_, type) -> samples.get().of(type))) {
            var ctl = new CliRunner().with("ALTHING_ENDPOINTS", member.endpoint());
            compare("values.txt", command -> {
                List<JsonNode> all = new ArrayList<>();
                for (SampleResponses each : SampleResponses.values()) {
                    samples.set(each);
                    var ran = run(ctl, command);
                    var output = JSON.createArrayNode().add(each.name()).add(ran.code());
                    all.add(output.addAll(parse(ran.out().replace(member.endpoint(), "MEMBER"))));
                }
                return all;
            });
        }
    }

    @Test
    void otherCommandsPrintTheSameNamesAndTypes() throws IOException {
        Files.writeString(folder.resolve("main.tf"), """
                resource "terraform_data" "a" { input = { size = 1.5, names = ["x"], none = null } }
                output "size" { value = terraform_data.a.input.size }
                """);
        Files.writeString(folder.resolve("keys.json"), "{\"key\":\"imported\",\"value\":\"1\"}");
        Files.writeString(folder.resolve("compose.yaml"), "services: {a: {image: nacos-server}, b: {image: mysql}}");
        Files.writeString(folder.resolve("state.json"), "{\"version\":4,\"serial\":1,\"lineage\":\"a\"}");
        try (var cluster = TestCluster.inJvm(1).withProtocols("kubernetes").startAll();
                var client = cluster.connect()) {
            String session = Long.toHexString(
                    client.sessions().open(SessionOptions.defaults()).await().id());
            var ctl = CliRunner.of(cluster).with("XDG_CONFIG_HOME", folder.toString());
            ctl.run("context", "set", "prod", "--endpoints", "a:1", "--user", "b");
            compare("types.txt", command -> {
                long revision = cluster.member(0).store().revision();
                var ran = run(
                        ctl,
                        command.replace("REVISION", Long.toString(revision))
                                .replace("MEMBER", cluster.url(0))
                                .replace("SESSION", session));
                assertThat(ran.out()).as("%s: %s", command, ran.err()).isNotEmpty();
                return typesOfLines(ran.out());
            });
        }
    }

    @Test
    void aLiveMigrationPrintsTheSameNamesAndTypes() throws Exception {
        try (var out = Files.newOutputStream(folder.resolve("replaced"))) {
            ReadMigrationItemsRequest.newBuilder().setKind("etcd").build().writeDelimitedTo(out);
            ReadMigrationItemsResponse.newBuilder()
                    .addItems(MigrationItem.getDefaultInstance())
                    .build()
                    .writeDelimitedTo(out);
        }
        try (var cluster = TestCluster.inJvm(1).withProtocols("etcd").startAll();
                var old = OldSystem.start(OldSystem.Kind.ETCD, 1, folder);
                var source = old.connect(true);
                var background = new MigrateCtl(cluster, OldSystem.SECRET)) {
            source.fill(0, 3, "old");
            String options = String.join(" ", old.options()) + " --prefix app/";
            var ctl = CliRunner.of(cluster).with("ALTHING_FROM_PASSWORD", OldSystem.SECRET);
            var follower = new AtomicReference<MigrateCtl.Running>();
            compare("migration.txt", command -> {
                if (command.startsWith("migrate follow")) {
                    follower.set(
                            background.start("follow " + options + " -o json").awaitOutput("phase: following"));
                    return typesOfLines(follower.get()
                            .output()
                            .lines()
                            .filter(line -> line.startsWith("{"))
                            .findFirst()
                            .orElseThrow());
                }
                if (command.endsWith("--settle 0")) {
                    // Without a follower, this write remains a difference.
                    follower.get().kill();
                    source.write(1, "new");
                }
                var ran = run(ctl, command.replace("etcd SOURCE", options));
                assertThat(ran.out()).as("%s: %s", command, ran.err()).isNotEmpty();
                return typesOfLines(ran.out());
            });
        }
    }

    private static List<JsonNode> typesOfLines(String lines) throws IOException {
        return parse(lines).stream().map(StableJsonTest::types).distinct().toList();
    }

    @Test
    void everyCommandIsRecordedOrListedWithAReason() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String file : List.of("values.txt", "types.txt", "migration.txt", "unrecorded.txt")) {
            lines.addAll(Files.readAllLines(FILES.resolve(file)));
        }
        assertThat(commands(new CliRunner().cli().commands())
                        .filter(name -> lines.stream().noneMatch(line -> (line + " ").startsWith(name + " "))))
                .as("commands that no file in %s has", FILES)
                .isEmpty();
    }

    private static Stream<String> commands(CommandLine command) {
        var own = Stream.of(command.getCommandSpec())
                .filter(spec -> spec.findOption("--output") != null)
                .map(spec -> spec.qualifiedName().replace("althing ctl", "$"));
        return Stream.concat(own, command.getSubcommands().values().stream().flatMap(StableJsonTest::commands));
    }

    private CliRunner.Ran run(CliRunner ctl, String command) {
        String[] words = Stream.of((command + " -o json").split(" "))
                .map(word -> word.replace("FOLDER", folder.toString()))
                .toArray(String[]::new);
        return ctl.with("XDG_CONFIG_HOME", folder.toString())
                .with("XDG_STATE_HOME", folder.toString())
                .with("EDITOR", "echo edited >")
                .typing("yes")
                .piping("\nput a b\n".getBytes(StandardCharsets.UTF_8))
                .run(words);
    }

    private static List<JsonNode> parse(String lines) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            all.add(JSON.readTree(line));
        }
        return all;
    }

    private static void compare(String file, Run run) throws IOException {
        List<String> differences = new ArrayList<>();
        String[] blocks = Files.readString(FILES.resolve(file)).split("(?m)^\\$ ", -1);
        for (int i = 1; i < blocks.length; i++) {
            String[] parts = blocks[i].split("\n", 2);
            List<JsonNode> printed = run.output(parts[0]);
            List<JsonNode> recorded = parse(parts[1]);
            if (recorded.isEmpty() && Boolean.getBoolean("althing.record")) {
                blocks[i] += String.join(
                        "", printed.stream().map(each -> each + "\n").toList());
                Files.writeString(FILES.resolve(file), String.join("$ ", blocks));
            } else if (recorded.isEmpty()) {
                differences.add(parts[0] + " has no recording");
            }
            recorded.stream()
                    .filter(old -> printed.stream().noneMatch(now -> includes(now, old)))
                    .forEach(old -> differences.add(parts[0] + " printed\n" + old + "\nbut now prints\n" + printed));
        }
        assertThat(differences).isEmpty();
    }

    /// Returns whether the values are equal, except for fields that only `now` has.
    private static boolean includes(JsonNode now, JsonNode old) {
        if (old.isObject()) {
            return now.isObject()
                    && old.propertyStream().allMatch(each -> includes(now.path(each.getKey()), each.getValue()));
        }
        if (old.isArray()) {
            return now.isArray()
                    && now.size() == old.size()
                    && IntStream.range(0, old.size()).allMatch(i -> includes(now.get(i), old.get(i)));
        }
        return old.equals(now);
    }

    /// Replaces each value with the name of its type. An array is represented by its first element.
    private static JsonNode types(JsonNode value) {
        if (value.isObject()) {
            var object = JSON.createObjectNode();
            value.forEachEntry((name, each) -> object.set(name, types(each)));
            return object;
        }
        if (value.isArray()) {
            var array = JSON.createObjectNode().put("is", "ARRAY");
            return value.isEmpty() ? array : array.set("of", types(value.get(0)));
        }
        return new TextNode(value.getNodeType().name());
    }
}
