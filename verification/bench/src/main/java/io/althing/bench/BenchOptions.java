package io.althing.bench;

import static com.google.common.base.Preconditions.checkArgument;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.LoadSetting;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.Traffic;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.overview.OverviewRun;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.process.ToolFlags;
import java.util.List;
import java.util.stream.Stream;

/// The parsed arguments of `./althing bench`.
///
/// @param command the first word, or [#LOADS] if the arguments begin with a flag
/// @param sizes each load runs with each of these
record BenchOptions(String command, ToolFlags flags, List<Benchmark> loads, List<LoadSettings> sizes, int rounds) {
    static final String LOADS = "loads";

    private static final String FLAGS =
            "--load --peers --against --threshold --endpoints --cacert --cert --key --rounds --report ";

    private static final String USAGE = """
            usage: ./althing bench [overview [--rows R,...|all|none] [--scale X] [--continue yes] [--prepare yes]]
                   ./althing bench --load L,... [--peers P,...|none] [--rounds N] [sizes]
                   ./althing bench --against REVISION [--threshold PERCENT] [--load L,...] [--rounds N] [sizes]
                   ./althing bench --endpoints HOST:PORT,... [--cacert F [--cert F --key F]] [--load L,...] [sizes]
                   ./althing bench migration [--system S] [--items N] [--rate N]
                   ./althing bench redis-failover
                   ./althing bench start --archives FILE,...

            The overview compares Althing with all replaced systems on one page. --load compares it with some
            peers, --against with another build, and --endpoints measures a running cluster. These four accept
            --report FILE.md. The default loads are put and get. See docs/contribute/benchmarks.md.

            sizes; a list such as --members 1,3 measures each value:
            """;

    static String usage() {
        var text = new StringBuilder(USAGE);
        for (LoadSetting setting : LoadSetting.values()) {
            text.append("  %-17s %s\n".formatted(setting.flag(), setting.help()));
        }
        text.append("\nloads, with their peers and their own defaults:\n");
        for (Benchmark load : Benchmarks.all()) {
            text.append("  %-17s %s\n%20s%s%s\n"
                    .formatted(
                            load.name(),
                            load.description(),
                            "",
                            load.peers(),
                            load.defaults().flags()));
        }
        return text.toString();
    }

    /// Parses the arguments.
    ///
    /// @throws IllegalArgumentException if an argument is wrong; the message names it
    static BenchOptions parse(List<String> arguments) {
        String first = arguments.isEmpty() ? "overview" : arguments.getFirst();
        if (!first.startsWith("-")) {
            String known = switch (first) {
                case "overview" -> OverviewRun.FLAGS;
                case "migration" -> "--system --items --rate";
                case "redis-failover" -> "";
                case "start" -> "--archives";
                default -> throw new IllegalArgumentException("unknown command " + first + "; a load needs --load");
            };
            return new BenchOptions(
                    first, new ToolFlags(arguments.stream().skip(1).toList(), known), List.of(), List.of(), 0);
        }
        var flags = new ToolFlags(arguments, FLAGS + LoadSettings.FLAGS);
        List<Benchmark> loads = (flags.has("--load") ? flags.words("--load") : List.of("put", "get"))
                .stream().map(Benchmarks::named).toList();
        checkArgument(
                Stream.of("--peers", "--against", "--endpoints")
                                .filter(flags::has)
                                .count()
                        <= 1,
                "use only one of --peers, --against and --endpoints");
        checkArgument(flags.has("--against") || !flags.has("--threshold"), "--threshold needs --against");
        checkArgument(flags.has("--cert") == flags.has("--key"), "--cert and --key need each other");
        checkArgument(flags.has("--cacert") || !flags.has("--cert"), "--cert needs --cacert");
        checkArgument(flags.has("--endpoints") || !flags.has("--cacert"), "--cacert needs --endpoints");
        for (String peer : flags.words("--peers")) {
            checkArgument(
                    peer.equals("none")
                            || loads.stream().anyMatch(load -> load.peers().contains(peer)),
                    "none of the loads has the peer %s",
                    peer);
        }
        for (Benchmark load : flags.has("--endpoints") ? loads : List.<Benchmark>of()) {
            checkArgument(
                    load.load() instanceof Traffic && load.protocols().equals(List.of(BenchCluster.ETCD)),
                    "--endpoints accepts only requests of etcd's API, not %s",
                    load.name());
        }
        // The noise of two builds is estimated from the differences between their rounds.
        double rounds = flags.has("--against")
                ? flags.number("--rounds", 2, 1_000, 4)
                : flags.number("--rounds", 1, 1_000, flags.has("--endpoints") ? 1 : 3);
        return new BenchOptions(LOADS, flags, loads, LoadSettings.combinations(flags), (int) rounds);
    }

    /// Returns the chosen peers that can serve a load, or by default its first one.
    List<String> peers(Benchmark load) {
        if (flags.has("--peers")) {
            return flags.words("--peers").stream()
                    .filter(load.peers()::contains)
                    .toList();
        }
        return load.peers().stream()
                .limit(1)
                .filter(peer -> !PeerSystems.EXPOSED.contains(peer))
                .toList();
    }
}
