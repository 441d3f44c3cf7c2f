package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import io.althing.node.Member;
import io.althing.server.Main;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ReleasedVersion;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The machines that the pages for operators name, and the reader's own computer.
///
/// The machine `mN` has the address 10.0.0.N, and `sN` at the second site has 10.0.1.N. Addresses
/// on loopback stand for them, so the members use their real ports and certificates. Only `ssh`,
/// `scp`, `systemctl` and `chown` are replaced.
final class ProductionMachines implements PageCluster, AutoCloseable {
    private static final List<String> FIRST_MEMBERS = List.of("m1", "m2", "m3");

    private static final String SSH = """
            #!/usr/bin/env bash
            exec bash -c "$("${0%/*}/althing" ctl test translate "${1#*@}" "${*:2}" </dev/null)"
            """;

    private static final String SCP = """
            #!/usr/bin/env bash
            target=${*: -1}
            exec "${0%/*}/ssh" "${target%%:*}" cp "${@:1:$#-1}" "${target#*:}"
            """;

    private final Path root;
    private final Path home;
    private final Map<String, ProductionMachine> machines = new ConcurrentSkipListMap<>();

    /// The first three bytes of the addresses at each site. They depend on the process, so that
    /// tests in other processes can use the same ports.
    private final List<String> networks;

    private volatile List<String> ofVersion = List.of();

    /// @param root an empty folder for the machines' files
    /// @param home the working directory of the [PageShell]
    ProductionMachines(Path root, Path home) throws IOException {
        this.root = root;
        this.home = home;
        long pid = ProcessHandle.current().pid();
        String first = "127." + (20 + pid / 100 % 200) + ".";
        this.networks = List.of(first + pid % 100 + ".", first + (100 + pid % 100) + ".");
        Files.createDirectories(root.resolve("var/backups/althing"));
        Files.createDirectories(root.resolve("var/tmp"));
        PageShell.writeProgram(home.resolve("ssh"), SSH);
        PageShell.writeProgram(home.resolve("scp"), SCP);
    }

    /// Holds the members at the feature level of the previous release, until a page installs this version.
    void installLastRelease() {
        int level = List.of(ReleasedVersion.values()).getLast().featureLevel();
        ofVersion = List.of("--feature-level-max=" + level);
    }

    ProductionMachine machine(String name) {
        return machines.computeIfAbsent(name, _ -> new ProductionMachine(root, name));
    }

    /// Returns the command that does here what a command of a page does on real machines.
    Command translate(Command command) {
        String name = command.machine().isEmpty() ? "own" : command.machine();
        String text = command.text();
        if (command.use() == Use.SETTINGS) {
            text = "./althing ctl test settings " + name + " '" + text.replace("'", "'\\''") + "'";
        } else if (text.matches("(?s)\\S*althing serve (\\.\\.\\.|…) .*")) {
            text = "./althing ctl test flags " + name + " " + text.split(" ", 4)[3];
        } else if (text.matches("\\S*althing serve .*--listen=0\\.0\\.0\\.0.*")) {
            text = startAndStop(name, text);
        } else if (text.startsWith("./althing status ")) {
            text = on(name, text.replace("./althing", "\"$TEST_JAVA\" " + Main.class.getName()));
        } else if (text.matches("(?s)\\S*althing (?!ctl |serve ).*")) {
            text = "echo 'this command does not work on a production cluster'; false";
        } else if (text.matches("(?s).*\\b(ssh|scp) .*")) {
            // The host is known only when the command runs.
            text = text.replaceAll("\\b(ssh|scp) ", home + "/$0");
        } else if (!text.contains("<<END")) {
            // The paths in a written file are replaced when a member reads that file.
            text = on(name, text);
        }
        Path user = command.machine().isEmpty() ? home : machine(name).home();
        return command.withText(
                "HOME=" + user + "; " + text,
                command.output().stream().map(line -> on(name, line)).toList());
    }

    /// Returns a command that tries the flags of a separate member. That member gets an address of its
    /// own, because on all addresses it would collide with the cluster, and be open to other machines.
    private String startAndStop(String name, String serve) {
        String address = networks.getFirst() + "251";
        return "%s --listen-peer-urls=http://%s:2380 --data-dir=$(mktemp -d -p %s) && %s/althing ctl test stop %s"
                .formatted(on(name, serve.replace("0.0.0.0", address)), address, root, home, name + "-terminal");
    }

    /// Returns a command or its output with the paths and programs of a machine.
    private String on(String name, String text) {
        String test = home + "/althing ctl test ";
        return machine(name)
                .withRealPaths(text)
                // `ctl` runs in this process, which has another working directory than the shell.
                .replaceAll("ctl init (?!.*--dir )", "ctl init --dir althing-cluster ")
                .replaceAll("(?<![\\w/])althing-(cluster|standby)\\b", home + "/$0")
                .replaceAll("sudo (-u althing )?|systemctl daemon-reload && ", "")
                .replaceAll("--data-dir (?=m\\d)", "$0" + home + "/")
                .replace("systemctl enable --now", "systemctl start")
                .replaceAll("systemctl (\\w+) althing", test + "$1 " + name)
                .replaceAll("\\S*althing serve ", test + "serve " + name + " ")
                .replaceAll("chown (-R )?althing ", "test -e ");
    }

    /// The members of `ctl init` do not listen on 127.0.0.1, where the developer may run a cluster.
    @Override
    public String withRealPorts(String text) {
        return text.replaceAll("10\\.0\\.0\\.(?!0/)", networks.getFirst())
                .replaceAll("10\\.0\\.1\\.", networks.getLast())
                .replaceAll("(127\\.0\\.0\\.1|localhost):", networks.getFirst() + "250:")
                .replace("IP:127.0.0.1", "IP:127.0.0.1,IP:" + networks.getFirst() + "250");
    }

    @Override
    public Map<String, String> variables() {
        return Map.of();
    }

    @Override
    public void control(List<String> arguments, PrintStream out) throws Exception {
        String name = arguments.size() > 1 ? arguments.get(1) : "m1";
        List<String> rest = arguments.subList(Math.min(2, arguments.size()), arguments.size());
        switch (arguments.getFirst()) {
            case "translate" -> out.println(on(nameOf(name), rest.getFirst()));
            case "start" -> machine(name).start(ofVersion);
            case "stop" -> machine(name).stop();
            case "kill" -> machine(name).kill();
            case "restart" -> restart(machine(name));
            case "serve" -> machine(name + "-terminal").serve(rest);
            case "settings" -> change(name, rest.getFirst().lines().toList());
            case "flags" -> change(name, asSettings(rest));
            case "install-this-version" -> ofVersion = List.of();
            case "await-level" -> awaitLevel(Integer.parseInt(arguments.get(1)));
            case "await-backup" -> awaitBackup();
            case "cluster-id" -> out.printf("%016x%n", member(name).status().clusterId());
            case "revision" -> out.println(member(name).store().revision());
            case "time" -> out.println(Instant.now());
            default -> throw new AssertionError("unknown: " + arguments);
        }
    }

    private String nameOf(String host) {
        int dot = host.lastIndexOf('.') + 1;
        assertThat(networks).as("the network of %s", host).contains(host.substring(0, dot));
        return (host.startsWith(networks.getFirst()) ? "m" : "s") + host.substring(dot);
    }

    private Member member(String name) {
        return machine(name).member().orElseThrow(() -> new AssertionError(name + " is stopped"));
    }

    private void restart(ProductionMachine machine) throws Exception {
        machine.stop();
        machine.start(ofVersion);
    }

    private static List<String> asSettings(List<String> flags) {
        List<String> lines = new ArrayList<>();
        for (String flag : String.join(" ", flags).split("(^| )--", -1)) {
            String[] parts = flag.split("[ =]", 2);
            if (!flag.isEmpty()) {
                lines.add(parts[0] + ": '" + (parts.length == 2 ? parts[1] : "true") + "'");
            }
        }
        return lines;
    }

    /// Changes settings as production.md says: in `althing.yaml`, with a restart of one member at a
    /// time. A member that is not installed yet has that file in the folder of `ctl init`.
    ///
    /// @param name a machine, or `own` for the first three members
    private void change(String name, List<String> settings) throws Exception {
        for (String each : name.equals("own") ? FIRST_MEMBERS : List.of(name)) {
            ProductionMachine machine = machine(each);
            Path file = Files.exists(machine.settingsFile())
                    ? machine.settingsFile()
                    : home.resolve("althing-cluster/" + each + "/althing.yaml");
            List<String> lines = new ArrayList<>(Files.readAllLines(file));
            settings.forEach(setting -> lines.removeIf(line -> line.startsWith(setting.split(":", 2)[0] + ":")));
            lines.addAll(settings);
            Files.write(file, lines);
            if (machine.member().isPresent()) {
                restart(machine);
                Polling.await(each + " has caught up", () -> member(each).isCaughtUp());
            }
        }
    }

    /// Waits until the first three members use this feature level, and allow no higher one.
    private void awaitLevel(int level) {
        for (String name : FIRST_MEMBERS) {
            assertThat(machine(name).config().featureLevelMax()).isEqualTo(level);
            Polling.await(
                    name + " uses feature level " + level,
                    () -> member(name).store().membership().featureLevel() == level);
        }
    }

    /// Waits until the backup can restore all that the first three members have applied.
    private void awaitBackup() {
        List<Member> members = FIRST_MEMBERS.stream().map(this::member).toList();
        long index = members.stream()
                .mapToLong(member -> member.status().appliedIndex())
                .max()
                .orElseThrow();
        long now = Instant.now().toEpochMilli();
        Polling.await(
                "the backup",
                () -> members.stream()
                        .map(member -> member.metrics().backup)
                        .anyMatch(backup -> backup.archivedIndex >= index && backup.lastSuccessMillis > now));
    }

    @Override
    public void close() {
        machines.values().forEach(ProductionMachine::kill);
        assertThat(machines.values()).flatMap(ProductionMachine::halts).isEmpty();
    }
}
