package io.althing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScriptCommandsTest {
    private FakeMember member;
    private ScriptCommands scripts;

    @TempDir
    private Path directory;

    @BeforeEach
    void register() throws IOException {
        member = new FakeMember();
        scripts = open("--enable-script-checks");
        scripts.register(Map.of("disk", List.of("df")), "/v1/agent/check/register", "", new byte[0]);
    }

    @AfterEach
    void close() {
        member.close();
    }

    private ScriptCommands open(String... flags) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("--server", member.url(), "--node=n1", "--data-dir=" + directory));
        arguments.addAll(List.of(flags));
        AgentOptions options = AgentOptions.parse(arguments, Map.of());
        return new ScriptCommands(new Servers(options.servers(), ""), options);
    }

    @Test
    void keptCommandsDoNotRunWithoutTheFlag() throws IOException {
        assertThat(open("--enable-script-checks").command("disk")).containsExactly("df");
        assertThat(open().command("disk")).isEmpty();
    }

    @Test
    void theCommandOfADeregisteredCheckIsRemoved() throws IOException {
        scripts.removeDeregistered(JsonTrees.array());
        assertThat(open("--enable-script-checks").command("disk")).isEmpty();
    }

    @Test
    void aListFromBeforeTheRegistrationRemovesNothing() {
        member.set("/v1/health/node/n1", "[{\"CheckID\": \"disk\", \"Type\": \"script\"}]");
        scripts.removeDeregistered(JsonTrees.array());
        assertThat(scripts.command("disk")).containsExactly("df");
    }
}
