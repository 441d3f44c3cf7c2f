package io.althing.chaos;

import io.althing.chaos.judge.JudgeLoad;
import io.althing.chaos.judge.JudgeProcess;
import io.althing.chaos.judge.PlantedFaults;
import io.althing.chaos.lock.LockClient;
import io.althing.chaos.soak.Soak;
import io.althing.chaos.standby.StandbyChaos;
import io.althing.simulation.patch.Patch;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The entry point of `./althing chaos`. See [ChaosOptions] for its options.
public final class Main {
    private static final Path CHECKOUT = Path.of(System.getProperty("althing.sources", "."));
    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    private Main() {}

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        if (arguments.contains("--help") || arguments.contains("help")) {
            System.out.print(ChaosOptions.USAGE);
            return 0;
        }
        try {
            if (!arguments.isEmpty() && arguments.getFirst().equals(LockClient.COMMAND)) {
                LockClient.run(LockClient.LaunchArguments.parse(arguments), System.in, System.out);
                return 0;
            }
            if (!arguments.isEmpty() && arguments.getFirst().equals(StandbyChaos.COMMAND)) {
                return StandbyChaos.run(arguments.subList(1, arguments.size()), System.out::println) ? 0 : FAILED;
            }
            if (arguments.contains(SoakOptions.FLAG)) {
                return soak(SoakOptions.parse(arguments));
            }
            return prepareAndRun(ChaosOptions.parse(arguments));
        } catch (IllegalArgumentException e) {
            System.err.println("althing chaos: " + e.getMessage());
            System.err.print(ChaosOptions.USAGE);
            return MISUSED;
        } catch (IOException | IllegalStateException e) {
            System.err.println("althing chaos: " + e.getMessage());
            return MISUSED;
        }
    }

    @SuppressWarnings("ClosingStandardOutputStreams") // The run prints to System.out, but does not close it.
    private static int prepareAndRun(ChaosOptions chaosOptions) throws IOException {
        ServerProgram program = ServerProgram.ofProperty();
        Optional<Patch> plant = chaosOptions.plant().map(PlantedFaults::named);
        if (chaosOptions.load().isJudged()) {
            System.out.println("building the judge with Go; the first build takes some minutes");
            JudgeProcess.build();
        }
        Path root = Files.createTempDirectory("althing-chaos");
        if (plant.isPresent()) {
            System.out.println("the planted fault breaks " + plant.get().description());
            Path original = Path.of(System.getProperty("althing.program", "programs/server/target/althing"));
            program = PlantedFaults.program(plant.get(), CHECKOUT, original, root.resolve("planted"));
        }
        if (chaosOptions.load().isJudged()) {
            program = JudgeLoad.tuned(program, chaosOptions.kinds());
        }
        try (Chaos chaos = new Chaos(chaosOptions, root, program, System.out::println)) {
            // A shutdown hook, so that no process, mount or file remains after a signal.
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(chaos::close));
            return chaos.run().isGood() ? 0 : FAILED;
        }
    }

    @SuppressWarnings("ClosingStandardOutputStreams") // The run prints to System.out, but does not close it.
    private static int soak(SoakOptions options) throws IOException {
        try (Soak soak = new Soak(options.duration(), options.chart(), CHECKOUT, System.out::println)) {
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(soak::close));
            return soak.run() ? 0 : FAILED;
        }
    }
}
