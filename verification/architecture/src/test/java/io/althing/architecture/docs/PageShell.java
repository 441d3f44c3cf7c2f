package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs the commands of a page in one `bash`, against a new member.
///
/// A JVM for each `ctl` would take minutes for all pages, so the shell's `./althing` hands most of
/// them to this process.
final class PageShell {
    private static final long SECONDS_MAX = 600;
    private static final List<String> FOREIGN =
            List.of("etcdctl", "curl", "dig", "consul", "jq", "kubectl", "openssl", "python3");

    /// Commands that create files at relative paths or start programs need
    /// the shell's folder and output.
    private static final String LAUNCHER =
            """
            #!/usr/bin/env bash
            [ "$1" = ctl ] || exit 0
            case " $* " in
            " ctl test "* | *" --from /"* | *" save /"* | *" --config-file /"*) ;;
            *" -- "* | *" snapshot "* | *" export "* | *" --to "*[./]*)
                exec "$TEST_JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED \\
                    --sun-misc-unsafe-memory-access=allow io.althing.server.Main "$@" ;;
            esac
            shift
            call=$(mktemp -d "$TEST_FILES/call.XXXXXX")
            # A child of `ctl rolling-restart` inherits the input of the test's JVM, which belongs to Maven.
            if [ /dev/stdin -ef /proc/TEST_PID/fd/0 ]; then : >"$call/in"; else cat >"$call/in"; fi
            printf '%s\\0' "$@" >"$call/arguments"
            for name in HOME PWD "${!ALTHING_@}"; do printf '%s\\0' "$name=${!name}"; done >"$call/variables"
            exec 3<>"/dev/tcp/127.0.0.1/$TEST_PORT"
            echo "$call" >&3
            read -r code <&3
            cat "$call/err" >&2
            cat "$call/out"
            exit "${code:-70}"
            """.replace("TEST_PID", Long.toString(ProcessHandle.current().pid()));

    /// In a terminal, curl shows no progress, and it reports no failure of HTTP unless it is asked
    /// to. A loop that waits in vain ends the page, and it does so sooner after a failure.
    private static final String FUNCTIONS = """
            curl() { command curl -sS --fail "$@"; }
            patience=90
            sleep() { ((SECONDS < patience)) || exit; command sleep "$@"; }
            """;

    private final Path files;
    private final Path folder;

    /// @param files an empty folder
    PageShell(Path files) throws IOException {
        this.files = files;
        this.folder = Files.createDirectory(files.resolve("home"));
    }

    /// Writes an executable file.
    static void writeProgram(Path file, String script) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, script), PosixFilePermissions.fromString("rwx------"));
    }

    /// Returns the shell's working directory, which contains `./althing` while commands run.
    Path folder() {
        return folder;
    }

    /// Returns how the results differ from the page. Aborts the test if a program is not installed.
    List<String> differences(List<Command> commands) throws IOException, InterruptedException {
        findPrograms(commands);
        try (DocsMember member = new DocsMember()) {
            return differences(commands, member);
        }
    }

    /// Aborts the test if a program that the commands need is not installed.
    static void findPrograms(List<Command> commands) {
        commands.stream()
                .flatMap(command -> ShellWords.commands(command.text()).stream())
                .map(List::getFirst)
                .filter(FOREIGN::contains)
                .forEach(ForeignPrograms::find);
    }

    /// Returns how the results at these members differ from the page.
    List<String> differences(List<Command> commands, PageCluster member) throws IOException, InterruptedException {
        List<String> differences = new ArrayList<>();
        try (ServerSocket calls = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            Thread.ofVirtual().start(() -> serve(calls, member));
            run(commands, member, calls.getLocalPort());
            for (int i = 0; i < commands.size(); i++) {
                Command command = commands.get(i);
                String output = read(i + ".out");
                String code = read(i + ".code").strip();
                String shown = member.withRealPorts(String.join("\n", command.output()));
                boolean isCompared = !shown.isBlank() && !startsOrStopsMembers(command);
                if (code.isEmpty() || (isCompared ? !matches(shown, output) : !code.equals("0"))) {
                    differences.add("line %d: %s\n%s, with this output:\n%s"
                            .formatted(
                                    command.line(),
                                    command.text(),
                                    code.isEmpty() ? "did not end" : "exit code " + code,
                                    output));
                }
                if (code.isEmpty()) {
                    break;
                }
            }
        }
        return differences;
    }

    static boolean startsOrStopsMembers(Command command) {
        return ShellWords.commands(command.text()).stream()
                .flatMap(words -> CommandSyntax.arguments(words).stream())
                .anyMatch(arguments -> !arguments.getFirst().equals("ctl"));
    }

    /// Compares without the amount of white space; `…` stands for any text.
    private static boolean matches(String shown, String output) {
        String pattern = Arrays.stream(normal(shown).split("\\s?…\\s?", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*", "(?s)", ""));
        return normal(output).matches(pattern);
    }

    private static String normal(String text) {
        return text.strip().replaceAll("\\s*\\n\\s*", "\n").replaceAll("[ \\t]+", " ");
    }

    private String read(String name) throws IOException {
        Path file = files.resolve(name);
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    private void run(List<Command> commands, PageCluster member, int port) throws IOException, InterruptedException {
        // The launcher must not depend on the shell's variables, because programs in this process call it too.
        writeProgram(
                folder.resolve("althing"),
                LAUNCHER.replace("$TEST_FILES", files.toString()).replace("$TEST_PORT", Integer.toString(port)));
        StringBuilder script = new StringBuilder(FUNCTIONS);
        for (int i = 0; i < commands.size(); i++) {
            // An earlier run of this shell may have left a result with the same number.
            Files.deleteIfExists(files.resolve(i + ".code"));
            script.append(
                    "SECONDS=0; { %s\n} </dev/null >\"$TEST_FILES/%d.out\" 2>&1; echo $? >\"$TEST_FILES/%2$d.code\"\n"
                            .formatted(
                                    member.withRealPorts(commands.get(i).text().replace("bin/althing", "./althing")),
                                    i));
            if (commands.get(i).output().stream().allMatch(String::isBlank)) {
                script.append("read -r code <\"$TEST_FILES/%d.code\"; ((code == 0)) || patience=5\n".formatted(i));
            }
        }
        ChildProgram shell = ChildProgram.of(
                "bash", Files.writeString(files.resolve("script"), script).toString());
        shell.withoutEnvironment(
                name -> !List.of("PATH", "PYTHONPATH", "NODE_PATH").contains(name));
        shell.environment(Map.of(
                "TEST_JAVA", ProcessHandle.current().info().command().orElseThrow(),
                "TEST_FILES", files.toString(),
                "CLASSPATH", System.getProperty("java.class.path"),
                "HOME", folder.toString(),
                "LC_ALL", "C.UTF-8",
                "ALTHING_PASSWORD", Ctl.PASSWORD));
        shell.environment(member.variables());
        shell.in(folder).logTo(files.resolve("shell")).start().killAfter(Duration.ofSeconds(SECONDS_MAX));
        assertThat(read("shell")).as("errors of the shell").isEmpty();
    }

    private void serve(ServerSocket calls, PageCluster member) {
        try {
            while (true) {
                Socket call = calls.accept();
                Thread.ofPlatform().daemon().start(() -> answer(call, member));
            }
        } catch (IOException _) {
            // The socket is closed when the page has ended.
        }
    }

    private void answer(Socket socket, PageCluster member) {
        try (socket) {
            var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            int code = ctl(Path.of(reader.readLine()), member);
            socket.getOutputStream().write((code + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int ctl(Path call, PageCluster member) throws IOException {
        Map<String, String> environment = strings(call.resolve("variables")).stream()
                .map(variable -> variable.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        Path here = Path.of(environment.get("PWD"));
        // This process has another working directory than the shell.
        List<String> arguments = strings(call.resolve("arguments")).stream()
                .map(word -> word.matches("\\w[\\w./-]*[./][\\w-]*") && Files.exists(here.resolve(word))
                        ? here.resolve(word).toString()
                        : word)
                .toList();
        try (InputStream in = Files.newInputStream(call.resolve("in"));
                OutputStream out = Files.newOutputStream(call.resolve("out"));
                OutputStream err = Files.newOutputStream(call.resolve("err"))) {
            if (!arguments.isEmpty() && arguments.getFirst().equals("test")) {
                return control(member, arguments.subList(1, arguments.size()), out, err);
            }
            return Ctl.of(in, out, err, environment).cli().run(arguments);
        }
    }

    private static int control(PageCluster member, List<String> arguments, OutputStream out, OutputStream err) {
        try {
            member.control(arguments, new PrintStream(out, true, StandardCharsets.UTF_8));
            return 0;
        } catch (Exception | AssertionError e) {
            new PrintStream(err, true, StandardCharsets.UTF_8).println(e);
            return 1;
        }
    }

    /// Reads a file of strings that each end with a null character.
    private static List<String> strings(Path file) throws IOException {
        List<String> parts = List.of(Files.readString(file).split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }
}
