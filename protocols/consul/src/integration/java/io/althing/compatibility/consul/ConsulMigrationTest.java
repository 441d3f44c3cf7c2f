package io.althing.compatibility.consul;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.SecuredServer.ROOT;
import static io.althing.compatibility.consul.SecuredServer.field;
import static io.althing.compatibility.consul.SecuredServer.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ctl migrate from consul`, with data that Consul has written.
class ConsulMigrationTest {
    @TempDir
    Path folder;

    private static final class NoTerminal implements Terminal.Input {
        @Override
        public String ask(String question) {
            return null;
        }

        @Override
        public String askPassword(String question) {
            return null;
        }

        @Override
        public boolean isInteractive() {
            return false;
        }
    }

    private static String migrate(SecuredServer member, int exitCode, String token, String arguments) {
        var output = new ByteArrayOutputStream();
        var out = new PrintStream(output, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(
                InputStream.nullInputStream(),
                out,
                out,
                Map.of("ALTHING_FROM_PASSWORD", token, "XDG_STATE_HOME", "target/state"),
                new NoTerminal());
        String command = "migrate from consul %s --user %s --endpoints %s --to 127.0.0.1:%d"
                .formatted(arguments, ROOT, member.cluster().endpoint(0), member.http());
        int code = new Cli(terminal).run(List.of(command.split(" ")));
        String text = output.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isEqualTo(exitCode);
        assertThat(text).doesNotContain(MANAGEMENT);
        return text;
    }

    /// Returns the secret of a token for `app/`.
    private static String fill(SecuredServer consul) {
        Stream.of(
                        policy("app", "key_prefix 'app/' { policy = 'write' }\nkey 'app/secret' { policy = 'deny' }"),
                        policy(
                                "public",
                                "key 'app/1' { policy = 'read' }\n"
                                        + "service_prefix '' { policy = 'read', intentions = 'read' }"),
                        "PUT acl/role {'Name':'app','Policies':[{'Name':'app'}],"
                                + "'ServiceIdentities':[{'ServiceName':'web'}]}",
                        "PUT acl/token/00000000-0000-0000-0000-000000000002 {'Policies':[{'Name':'public'}]}",
                        "PUT kv/app/secret?flags=18446744073709551615 hidden",
                        "PUT kv/app/empty/",
                        "PUT kv/app/a%20b%3F%C3%A4 \u00e4\u0000",
                        "PUT kv/app/large " + "x".repeat(500_000),
                        "PUT session/create {'Name':'leader'}",
                        "POST query {'Name':'best','Service':{'Service':'db','OnlyPassing':true,"
                                + "'Tags':['a']},'DNS':{'TTL':'5s'}}",
                        "PUT catalog/register {'Node':'db1','Address':'10.0.0.1',"
                                + "'NodeMeta':{'Value':'a'},'Service':{'Service':'db',"
                                + "'Port':5432,'Tags':['a']},"
                                + "'Check':{'Name':'up','Status':'passing','ServiceID':'db'}}")
                .forEach(request -> consul.ok(MANAGEMENT, request));
        IntStream.range(0, 100).forEach(i -> consul.ok(MANAGEMENT, "PUT kv/app/" + i + " v" + i));
        for (String behavior : List.of("delete", "release")) {
            String session = field(consul.ok(MANAGEMENT, "PUT session/create {'Behavior':'" + behavior + "'}"), "ID");
            consul.ok(MANAGEMENT, "PUT kv/held/" + behavior + "?acquire=" + session + " me");
        }
        String gone = field(consul.ok(MANAGEMENT, policy("gone", "")), "ID");
        String token = consul.ok(
                MANAGEMENT,
                "PUT acl/token {'Roles':[{'Name':'app'}],'Policies':[{'Name':'gone'}],'ExpirationTTL':'1h'}");
        consul.ok(MANAGEMENT, "DELETE acl/policy/" + gone);
        return field(token, "SecretID");
    }

    @Test
    void keysQueriesServicesAndTokensMoveAndTheTokensKeepWorking() throws IOException {
        try (var consul = SecuredServer.consul(folder);
                var member = SecuredServer.member()) {
            String secret = fill(consul);
            consul.command(folder, "snapshot", "save", "backup.snap");
            Path snapshot = folder.resolve("backup.snap");
            Path export =
                    Files.writeString(folder.resolve("keys.json"), consul.command(folder, "kv", "export", "app/1"));
            String running = "--from 127.0.0.1:" + consul.http();

            byte[] bytes = Files.readAllBytes(snapshot);
            Path bad = folder.resolve("bad");
            for (byte[] content : List.of(
                    Arrays.copyOf(bytes, bytes.length - 4),
                    Arrays.copyOf(Files.readAllBytes(export), 200),
                    "[{\"a\":1}]".getBytes(StandardCharsets.UTF_8))) {
                assertThat(migrate(member, 1, "", Files.write(bad, content).toString()))
                        .contains("is damaged", "nothing was written");
            }
            assertThat(migrate(member, 1, secret, running)).contains("403", "nothing was written");
            assertThat(migrate(member, 3, "", snapshot + " --dry-run"))
                    .contains("would write 115 items", "sessions and their locks (3: ", "(1: held/delete)");

            assertThat(migrate(member, 1, "", export.toString())).contains("--make-permanent", "nothing was written");
            assertThat(migrate(member, 0, "", export + " --make-permanent")).contains("wrote 11 items");
            assertThat(migrate(member, 3, "", snapshot.toString())).contains("wrote 104 items; all 115 items");
            assertThat(migrate(member, 0, MANAGEMENT, running))
                    .contains("wrote 0 items; all 10 items", "migrate follow");
            assertThat(member.send(MANAGEMENT, "GET kv/held/delete").statusCode())
                    .isEqualTo(404);
            assertThat(member.ok(MANAGEMENT, "GET kv/held/release?raw")).isEqualTo("me");

            assertThat(member.ok(secret, "GET kv/app/2?raw")).isEqualTo("v2");
            assertThat(member.send(secret, "GET kv/app/secret").statusCode()).isEqualTo(403);
            assertThat(member.ok("", "GET kv/app/1?raw")).isEqualTo("v1");
            assertThat(member.ok(MANAGEMENT, "GET query/best/execute")).contains("5432");

            consul.ok(
                    MANAGEMENT,
                    "PUT acl/token/" + field(consul.ok(secret, "GET acl/token/self"), "AccessorID") + " {}");
            assertThat(migrate(member, 1, MANAGEMENT, running)).contains("other content for tokens: ");
            assertThat(migrate(member, 0, MANAGEMENT, running + " --replace")).contains("wrote 1 items");
            assertThat(member.send(secret, "GET kv/app/2").statusCode()).isEqualTo(403);

            String revoked = field(consul.ok(secret, "GET acl/token/self"), "AccessorID");
            consul.ok(MANAGEMENT, "DELETE acl/token/" + revoked);
            assertThat(migrate(member, 0, MANAGEMENT, running)).contains("only the cluster has (1: " + revoked);
        }
    }
}
