package io.althing.testkit.peer;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.ForeignServer;
import io.althing.testkit.process.RunningProgram;
import io.althing.testkit.process.ServerProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The running servers of another system. Closing this object kills them. Not thread-safe.
public final class PeerServers implements ServerProcesses {
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

    private record Server(int port, ChildProgram program, IntPredicate serves) {}

    private final Path folder;
    private final List<Server> servers = new ArrayList<>();
    private final List<RunningProgram> running = new ArrayList<>();

    /// Creates a group without servers.
    ///
    /// @param folder the working directory of the servers, which also gets their logs
    public PeerServers(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /// Returns the first of these programs that is installed.
    ///
    /// @throws IOException if none is installed
    public static Path installed(String... names) throws IOException {
        return ForeignPrograms.lookUp(names)
                .orElseThrow(() -> new IOException(String.join(" or ", names) + " is not on the path: install it"));
    }

    /// Returns the first version number, such as `1.2.3`, that a program prints for `--version`.
    public static String version(Path program) throws IOException {
        Matcher found =
                VERSION.matcher(ChildProgram.of(program, "--version").run().output());
        return found.find() ? found.group() : "of an unknown version";
    }

    /// Starts one more server, which serves as soon as its port accepts connections.
    public PeerServers add(int port, ChildProgram program) throws IOException {
        return add(port, program, ForeignServer::accepts);
    }

    /// Starts one more server. If that fails, all servers are killed.
    ///
    /// @param serves checks whether the server with a given port is ready
    public PeerServers add(int port, ChildProgram program, IntPredicate serves) throws IOException {
        try {
            program.in(folder).logTo(folder.resolve("server-" + port + ".log")).limit(START_LIMIT);
            running.add(program.start());
        } catch (IOException e) {
            close();
            throw e;
        }
        servers.add(new Server(port, program, serves));
        return this;
    }

    /// Waits until all servers are ready.
    public PeerServers awaitServing() {
        IntStream.range(0, size()).forEach(this::awaitServing);
        return this;
    }

    /// Waits until a server is ready. If it exits instead, all servers are killed, and the
    /// exception contains its log.
    @Override
    public void awaitServing(int server) {
        try {
            running.get(server).await("serve", () -> servers.get(server).serves.test(port(server)));
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        }
    }

    public int port(int server) {
        return servers.get(server).port;
    }

    /// Returns `127.0.0.1:PORT` for each server.
    public List<String> endpoints() {
        return servers.stream().map(server -> "127.0.0.1:" + server.port).toList();
    }

    @Override
    public int size() {
        return servers.size();
    }

    @Override
    public Process process(int server) {
        return running.get(server).process();
    }

    @Override
    public void kill(int server) {
        running.get(server).close();
    }

    @Override
    public int stop(int server) {
        process(server).destroy();
        return ChildProgram.awaitExit(process(server));
    }

    @Override
    public void restart(int server) {
        try {
            running.set(server, servers.get(server).program.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        running.forEach(RunningProgram::close);
    }
}
