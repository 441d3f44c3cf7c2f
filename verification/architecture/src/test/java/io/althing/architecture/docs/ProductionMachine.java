package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.server.AlthingServer;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// One machine with the systemd unit of `ops/systemd`. A folder stands for its file system, and its
/// member runs with the flags and variables that the unit gives it. The member runs in this JVM,
/// unless a program has been [installed][#install]. Thread-safe.
final class ProductionMachine {
    static final Path UNIT = Page.CHECKOUT.resolve("ops/systemd/althing.service");

    /// The real cost would make each login take a tenth of a second.
    private static final String FAST_PASSWORDS = "--bcrypt-cost=4";

    /// The folder that has one folder for each machine, and the storage that all machines share.
    private final Path root;

    private final String name;
    private final List<String> halts = new CopyOnWriteArrayList<>();
    private volatile AlthingServer server;
    private volatile ServerConfig lastConfig;
    private Path unitFile = UNIT;
    private ServerProgram installed;
    private ServerProgram launched;
    private Process process;

    ProductionMachine(Path root, String name) {
        this.root = root;
        this.name = name;
    }

    Path home() {
        return root.resolve(name);
    }

    /// Replaces the absolute paths in a command or a setting by those that stand for them. Paths
    /// that have been replaced stay as they are.
    String withRealPaths(String text) {
        return text.replaceAll("(?<![\\w/.])/((etc|var/lib|var/log)/althing|etc/systemd/|mnt/)", home() + "$0")
                .replaceAll("(?<![\\w/.])/var/(backups|tmp)/", root + "$0");
    }

    Path settingsFile() {
        return Path.of(withRealPaths("/etc/althing/althing.yaml"));
    }

    /// Lets the next start launch this program as a process, with this systemd unit.
    synchronized void install(ServerProgram program, Path unit) {
        installed = program;
        unitFile = unit;
    }

    /// Returns whether the member's process is alive, and runs the program that was installed last.
    synchronized boolean runsInstalledProgram() {
        return process != null && process.isAlive() && launched == installed;
    }

    /// Returns the file with the output of all processes of the member.
    Path log() {
        return home().resolve("member.log");
    }

    /// Does what `systemctl start althing` does, but fails if a member in this JVM refuses to start.
    ///
    /// @param ofVersion flags that make this build behave like the installed version
    synchronized void start(List<String> ofVersion) throws IOException, UsageException, MemberStartException {
        if (server != null || process != null) {
            return;
        }
        Path variablesFile =
                Path.of(withRealPaths(unit("EnvironmentFile").getFirst().replaceFirst("^-", "")));
        for (Path file : List.of(variablesFile, settingsFile())) {
            Files.writeString(file, withRealPaths(Files.readString(file)));
        }
        Map<String, String> variables = new TreeMap<>();
        Stream.concat(unit("Environment").stream(), Files.readAllLines(variablesFile).stream())
                .filter(line -> line.matches("\\w+=.*"))
                .map(line -> withRealPaths(line).split("=", 2))
                .forEach(parts -> variables.put(parts[0], parts[1]));
        List<String> command =
                unit("ExecStart").stream().map(this::withRealPaths).toList();
        List<String> flags = new ArrayList<>(command.subList(command.indexOf("serve") + 1, command.size()));
        flags.addAll(ofVersion);
        if (installed != null) {
            launch(flags, variables);
            return;
        }
        ServerConfig config = config(flags, variables);
        checkWritable(config);
        serve(config);
    }

    private void launch(List<String> flags, Map<String, String> variables) throws IOException {
        launched = installed;
        process = installed
                .serve(log(), flags)
                .withoutEnvironment(_ -> true)
                .environment(variables)
                .start()
                .process();
    }

    /// Does what `althing serve` does in a terminal, but returns while the member runs.
    synchronized void serve(List<String> flags) throws UsageException, MemberStartException {
        assertThat(server).as("the member that runs on %s", name).isNull();
        serve(config(flags, Map.of()));
    }

    private static ServerConfig config(List<String> flags, Map<String, String> variables) throws UsageException {
        List<String> all =
                Stream.concat(flags.stream(), Stream.of(FAST_PASSWORDS)).toList();
        return ServerConfigParser.parse(Settings.read(all, variables));
    }

    private void serve(ServerConfig config) throws MemberStartException {
        if (config.recovery().acceptsDataLoss()) {
            ForcedNewCluster.acceptDataLoss(config);
            return;
        }
        lastConfig = config;
        server = AlthingServer.start(config, new FatalErrorHandler() {
            @Override
            public void halt(String reason, Throwable cause) {
                halts.add(name + ": " + reason);
            }

            @Override
            public void rejectedByPeers(String reason) {
                Thread.ofPlatform().start(ProductionMachine.this::kill);
            }
        });
    }

    /// Fails for a path that the unit makes read-only.
    private void checkWritable(ServerConfig config) throws IOException {
        List<String> writable = new ArrayList<>();
        unit("StateDirectory").forEach(folder -> writable.add("/var/lib/" + folder));
        unit("LogsDirectory").forEach(folder -> writable.add("/var/log/" + folder));
        unit("ReadWritePaths").forEach(folder -> writable.add(folder.replaceFirst("^-", "")));
        List<Path> folders =
                writable.stream().map(this::withRealPaths).map(Path::of).toList();
        List<String> written = new ArrayList<>(config.logs().outputs());
        written.add(config.storage().directory().toString());
        written.add(config.storage().journalDirectory().toString());
        if (config.backup() != null) {
            written.add(config.backup().location().path());
        }
        assertThat(written)
                .as("what the member writes, where the unit allows only %s", writable)
                .filteredOn(path -> path.startsWith("/"))
                .allMatch(path -> folders.stream().anyMatch(Path.of(path)::startsWith));
    }

    /// Returns the words of all lines with this key, in the unit and in the machine's addition to it.
    private List<String> unit(String key) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(unitFile));
        Path addition = home().resolve("etc/systemd/system/althing.service.d/backups.conf");
        if (Files.exists(addition)) {
            lines.addAll(Files.readAllLines(addition));
        }
        return lines.stream()
                .filter(line -> line.startsWith(key + "="))
                .flatMap(line -> Stream.of(line.substring(key.length() + 1).split(" ", -1)))
                .toList();
    }

    synchronized void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
        if (process != null) {
            process.destroy();
            int code = ChildProgram.awaitExit(process);
            process = null;
            if (code != 0) {
                halts.add(name + ": exit code " + code);
            }
        }
    }

    /// Stops the member without a transfer of the leadership.
    synchronized void kill() {
        if (server != null) {
            server.stop();
            server = null;
        }
        if (process != null) {
            ChildProgram.kill(process);
            process = null;
        }
    }

    /// Returns the configuration of the member's last start.
    ServerConfig config() {
        return lastConfig;
    }

    Optional<Member> member() {
        return Optional.ofNullable(server).map(AlthingServer::member);
    }

    /// Returns the reasons for which the member has halted.
    List<String> halts() {
        return halts;
    }
}
