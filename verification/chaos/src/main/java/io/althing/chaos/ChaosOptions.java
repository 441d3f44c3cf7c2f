package io.althing.chaos;

import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.load.LoadKind;
import io.althing.testkit.process.ToolFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The parsed options of `./althing chaos`.
///
/// @param load the kind of clients
/// @param kinds the kinds of faults to inject
/// @param failovers how many failovers to measure instead of injecting random faults, or 0 to
///     inject random faults
/// @param upgradeFrom a folder with another build of Althing; members run that build until a
///     rolling restart upgrades them
/// @param operations how many operations a judge must have checked before the run ends, or 0 to end
///     it after `minutes`
/// @param plant the name of a deliberate bug that the members get
public record ChaosOptions(
        LoadKind load,
        double minutes,
        List<FaultKind> kinds,
        int members,
        long seed,
        long electionMillis,
        int failovers,
        Optional<Path> upgradeFrom,
        Path report,
        String command,
        long operations,
        Optional<String> plant) {
    static final String USAGE = """
            usage: ./althing chaos [--load L] [--minutes M] [--faults a,b,...] [--members N] [--seed S]
                                   [--report FILE.html] [--plant NAME]
                   ./althing chaos --load etcd|zookeeper|consul|redis --operations N [...]
                   ./althing chaos --failovers N [--members N] [--report FILE.html]
                   ./althing chaos standby [--members 1|3] [--rounds N | --measure]
                   ./althing chaos --soak [--minutes M] [--report FILE.svg]

              --load L               kind of clients, see below (default keys)
              --minutes M            duration (default 5)
              --operations N         instead of a duration: run until the judge has checked N reads and writes
              --plant NAME           give the members a deliberate bug, to see the run fail: stale-reads,
                                     lost-watch-event, wrong-past-read, or a mutant of the simulator
              --faults a,b,...       only these faults (default: all that this machine supports)
              --members N            3 to 7 (default 3)
              --seed S               seed of the random faults (default: from the clock)
              --report FILE.html     file of the report (default chaos.html)
              --election-timeout MS  election timeout of the members (default 1000)
              --failovers N          measure failovers: N kills of the leader, N leadership transfers and N/20 rolling
                                                            restarts, one after the other
              --upgrade-from FOLDER  members run the program built there (that of another checkout)
                                     until a rolling restart brings this one
              --soak                 look for leaks: run clients of all protocols (default two hours), and fail if
                                     memory, threads, files, disk or latency grow; draws them in soak.svg

            loads:
            """
            + Arrays.stream(LoadKind.values())
                    .map(kind -> String.format("  %-18s %s%n", kind.label(), kind.description()))
                    .collect(Collectors.joining())
            + "faults:\n"
            + Arrays.stream(FaultKind.values())
                    .map(kind -> String.format("  %-18s %s%n", kind.label(), kind.description()))
                    .collect(Collectors.joining());

    private static final int MEMBERS_MIN = 3;
    private static final int MEMBERS_MAX = 7;
    static final int MINUTES_MAX = 7 * 24 * 60;
    private static final String FLAGS = "--load --minutes --operations --plant --faults --members --seed"
            + " --election-timeout --failovers --upgrade-from --report";

    /// Parses the arguments.
    ///
    /// @throws IllegalArgumentException if an argument is wrong; the message names it
    public static ChaosOptions parse(List<String> arguments) {
        var flags = new ToolFlags(arguments, FLAGS);
        LoadKind load = ToolFlags.named(
                flags.text("--load").orElse("keys"), "load", List.of(LoadKind.values()), LoadKind::label);
        if (flags.has("--operations") && (!load.isJudged() || flags.has("--minutes"))) {
            throw new IllegalArgumentException(
                    "--operations needs --load etcd, zookeeper, consul or redis, and no --minutes");
        }
        StringBuilder command = new StringBuilder("./althing chaos");
        for (int i = 0; i < arguments.size(); i += 2) {
            command.append(withoutPaths(arguments.get(i), arguments.get(i + 1)));
        }
        List<FaultKind> all = List.of(FaultKind.values());
        return new ChaosOptions(
                load,
                flags.number("--minutes", 0, MINUTES_MAX, 5),
                flags.has("--faults") ? flags.choices("--faults", "fault", all, FaultKind::label) : all,
                (int) flags.number("--members", MEMBERS_MIN, MEMBERS_MAX, MEMBERS_MIN),
                (long) flags.number("--seed", 0, 1L << 50, (int) (System.nanoTime() & 0xffffff)),
                (long) flags.number("--election-timeout", 100, 60_000, 1_000),
                (int) flags.number("--failovers", 1, 10_000, 0),
                flags.text("--upgrade-from").map(Path::of),
                report(flags.text("--report").orElse("chaos.html")),
                command.toString(),
                (long) flags.number("--operations", 1, 1L << 40, 0),
                flags.text("--plant"));
    }

    /// Returns an option as the report shows it, which must not contain paths of this machine.
    private static String withoutPaths(String flag, String value) {
        return switch (flag) {
            case "--report" -> "";
            case "--upgrade-from" -> " --upgrade-from …";
            default -> " " + flag + " " + value;
        };
    }

    /// Parses the path of the report. It checks now that the folder is writable, so that a long run
    /// does not fail at its end.
    static Path report(String value) {
        Path file = Path.of(value).toAbsolutePath();
        Path folder = file.getParent();
        if (folder == null || !Files.isWritable(folder) || Files.isDirectory(file)) {
            throw new IllegalArgumentException(
                    "cannot write a report to " + value + ": name a file in an" + " existing, writable folder");
        }
        return file;
    }
}
