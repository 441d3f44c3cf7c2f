package io.althing.simulation.command;

import io.althing.simulation.script.SimulationScript;
import java.io.Console;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parsed arguments of `./althing sim`.
final class SimulationOptions {
    /// The single seed to run, or -1 if none was given.
    long seed = -1;

    /// A script to run instead of a seed.
    @Nullable
    Path script;

    /// How many seeds to run; 0 for none.
    long seeds;

    long from = SimulationScript.FIRST_COMPLETE_SEED;
    int threads = Runtime.getRuntime().availableProcessors();
    boolean isTraced;
    boolean withMessages;
    boolean isColoured = isTerminal() && System.getenv("NO_COLOR") == null;
    boolean isShrunk;

    /// The seeds whose trace hashes are to be printed (`--hash`).
    List<Long> hashed = List.of();

    /// Selects the mutants to analyze: those whose name contains this text. If it is null, no
    /// mutants are analyzed.
    @Nullable
    String mutants;

    /// The name of the mutant to compile into a single run, or null.
    @Nullable
    String mutant;

    /// How many of the seeds run again, here and in a second JVM, to compare their traces.
    long repeated;

    Path sources = Path.of(System.getProperty("althing.sources", "."));

    static final String USAGE = """
            usage: ./althing sim --seeds N [--from S] [--threads T] [--mutants] [--repeat N]
                   ./althing sim --seed S | --script FILE  [--trace [--messages]] [--shrink] [--mutant NAME]
                   ./althing sim --mutants [PART-OF-NAME] [--threads T]
                   ./althing sim --hash S,S,...
                   ./althing sim standby --seeds N | --seed S
                   ./althing sim month [--days N] [--bursts-per-day N] [--seed S] [--without-controllers FEATURE]

              --seeds N      run N simulated clusters, each generated from its seed; shrink the first that fails
              --from S       the first of these seeds; by default the first that has all faults and checks
              --seed S       run one seed
              --script FILE  run a script
              --trace        print every event; with --messages also the messages between members
              --shrink       reduce the script as long as it fails in the same way
              --mutants      compile one deliberate bug at a time into the code and count the seeds until one fails
              --mutant NAME  run with this bug
              --hash S,S,... print the hashes of these seeds' traces, to compare machines
              --repeat N     run N of the seeds again in a second JVM, and fail if a trace differs
            """;

    private SimulationOptions() {}

    @SuppressWarnings("SystemConsoleNull") // The console is null if the output is redirected.
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /// Parses the arguments.
    ///
    /// @throws IllegalArgumentException if the arguments are wrong; the message names the problem
    static SimulationOptions parse(List<String> arguments) {
        SimulationOptions simulationOptions = new SimulationOptions();
        for (int i = 0; i < arguments.size(); i++) {
            String flag = arguments.get(i);
            String next = i + 1 < arguments.size() ? arguments.get(i + 1) : null;
            if (simulationOptions.takes(flag, next)) {
                i++;
            }
        }
        boolean isNothing = simulationOptions.seed < 0
                && simulationOptions.script == null
                && simulationOptions.seeds == 0
                && simulationOptions.mutants == null;
        if (isNothing && simulationOptions.hashed.isEmpty()) {
            throw new IllegalArgumentException("name what to run: --seeds, --seed, --script, --mutants or --hash");
        }
        if (simulationOptions.repeated > simulationOptions.seeds) {
            throw new IllegalArgumentException("--repeat needs at least as many --seeds");
        }
        return simulationOptions;
    }

    /// Parses a flag; returns whether it used the next word as its value.
    private boolean takes(String flag, @Nullable String next) {
        switch (flag) {
            case "--trace" -> isTraced = true;
            case "--messages" -> withMessages = true;
            case "--colour" -> isColoured = true;
            case "--shrink" -> isShrunk = true;
            case "--mutants" -> {
                boolean isPart = next != null && !next.startsWith("--");
                mutants = isPart && next != null ? next : "";
                return isPart;
            }
            default -> {
                takeValue(flag, next);
                return true;
            }
        }
        return false;
    }

    private void takeValue(String flag, @Nullable String value) {
        if (value == null) {
            throw new IllegalArgumentException("unknown flag, or a flag without its value: " + flag);
        }
        switch (flag) {
            case "--seeds" -> seeds = number(flag, value);
            case "--from" -> from = number(flag, value);
            case "--seed" -> seed = number(flag, value);
            case "--hash" ->
                hashed = Arrays.stream(value.split(","))
                        .map(each -> number(flag, each))
                        .toList();
            case "--threads" -> threads = (int) Math.max(1, number(flag, value));
            case "--script" -> script = Path.of(value);
            case "--mutant" -> mutant = value;
            case "--repeat" -> repeated = number(flag, value);
            case "--sources" -> sources = Path.of(value);
            default -> throw new IllegalArgumentException("unknown flag: " + flag);
        }
    }

    private static long number(String flag, String value) {
        try {
            long number = Long.parseLong(value);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(flag + " must be a number, not " + value, e);
        }
        throw new IllegalArgumentException(flag + " must be a number from 0 on, not " + value);
    }
}
