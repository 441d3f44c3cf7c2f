package io.althing.compatibility.terraform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.compatibility.terraform.TerraformProgram.Outcome;
import io.althing.testkit.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A cluster in this process for Terraform's clients. Tests use [#shared], each with its own stacks.
public final class StackCluster implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static @Nullable StackCluster shared;

    private final TestCluster members;
    private final Althing client;

    public StackCluster(TestCluster members) {
        this.members = members;
        this.client = members.connect();
    }

    /// Returns the cluster of this JVM: one member with a master key, and with the protocols of the
    /// backends `http`, `consul` and `kubernetes`.
    public static synchronized StackCluster shared() {
        if (shared == null) {
            try {
                Path keys = Files.writeString(Files.createTempFile("althing", ".keys"), masterKey("2020-01-01"));
                keys.toFile().deleteOnExit();
                shared = new StackCluster(TestCluster.inJvm(
                                1, "--kubernetes-controllers=none", "--bcrypt-cost=4", "--secret-keys=file:" + keys)
                        .withProtocols("terraform", "consul", "kubernetes")
                        .startAll());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    /// Returns a line of a file with master keys.
    static String masterKey(String day) {
        return day + " "
                + Base64.getEncoder()
                        .encodeToString(day.repeat(4).substring(0, 32).getBytes(UTF_8)) + "\n";
    }

    public TestCluster members() {
        return members;
    }

    public Althing client() {
        return client;
    }

    /// Returns the address of the first member, such as `http://127.0.0.1:2379`.
    public String endpoint() {
        return members.endpoint(0).toString();
    }

    /// Runs `ctl` in this process.
    public Outcome run(String... arguments) {
        var out = new ByteArrayOutputStream();
        var printed = new PrintStream(out, true, UTF_8);
        var terminal = new Terminal(
                InputStream.nullInputStream(),
                printed,
                printed,
                Map.of("ALTHING_ENDPOINTS", endpoint()),
                new NoInput());
        return new Outcome(new Cli(terminal).run(List.of(arguments)), out.toString(UTF_8));
    }

    /// Returns the output of a command of `ctl` that must succeed.
    ///
    /// @param words arguments with spaces between them
    public String ctl(String words) {
        Outcome outcome = run(words.split(" "));
        assertThat(outcome.exitCode()).as("%s: %s", words, outcome.output()).isZero();
        return outcome.output();
    }

    /// Sends a request to the first member.
    ///
    /// @param headers names and values in turn
    public HttpResponse<String> send(String method, String path, String body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create(endpoint() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        try {
            return HTTP.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        client.close();
        members.close();
    }

    private static final class NoInput implements Terminal.Input {
        @Override
        public @Nullable String ask(String question) {
            return null;
        }

        @Override
        public @Nullable String askPassword(String question) {
            return null;
        }

        @Override
        public boolean isInteractive() {
            return false;
        }
    }
}
