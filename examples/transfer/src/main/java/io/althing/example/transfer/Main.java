package io.althing.example.transfer;

import io.althing.example.transfer.business.Scenario;
import io.althing.example.transfer.business.Service;
import io.althing.example.transfer.process.ApplicationProcess;
import io.althing.example.transfer.process.ServiceProcess;
import io.althing.example.transfer.run.ExampleRun;
import io.althing.example.transfer.run.RunOptions;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The main class of `./althing example transfer` and `./althing example order`, and of the child
/// processes that they start. [RunOptions] describes the arguments.
public final class Main {
    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    private Main() {}

    public static void main(String[] arguments) throws Exception {
        switch (arguments.length == 0 ? "" : arguments[0]) {
            case "serve" -> serve(arguments);
            case "begin" -> begin(arguments);
            default -> System.exit(run(List.of(arguments)));
        }
    }

    private static void serve(String[] arguments) throws IOException {
        Service service = Scenario.of(arguments[1]).services().stream()
                .filter(each -> each.name().equals(arguments[2]))
                .findFirst()
                .orElseThrow();
        ServiceProcess.serve(service, arguments[3], Integer.parseInt(arguments[4]), Boolean.parseBoolean(arguments[5]));
    }

    private static void begin(String[] arguments) throws InterruptedException {
        List<URI> urls = Arrays.stream(arguments[3].split(",")).map(URI::create).toList();
        ApplicationProcess.run(
                Scenario.of(arguments[1]),
                List.of(arguments[2].split(",")),
                urls,
                Integer.parseInt(arguments[4]),
                Integer.parseInt(arguments[5]));
    }

    private static int run(List<String> arguments) {
        if (arguments.contains("--help")) {
            System.out.print(RunOptions.USAGE);
            return 0;
        }
        try {
            return run(RunOptions.parse(arguments));
        } catch (IllegalArgumentException e) {
            System.err.println("althing example: " + e.getMessage());
            System.err.print(RunOptions.USAGE);
            return MISUSED;
        } catch (IOException | SQLException | RuntimeException | AssertionError e) {
            System.err.println("althing example: " + e.getMessage());
            return FAILED;
        }
    }

    @SuppressWarnings("ClosingStandardOutputStreams") // The run prints to System.out, but does not close it.
    private static int run(RunOptions options) throws IOException, SQLException {
        Optional<String> missing = DatabaseKind.missing(ExampleRun.DATABASES.toArray(DatabaseKind[]::new));
        if (missing.isPresent()) {
            System.err.println("althing example: " + missing.get());
            return MISUSED;
        }
        try (ExampleRun run = new ExampleRun(options, ServerProgram.ofProperty(), System.out::println)) {
            // A shutdown hook, so that no process remains after a signal.
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> close(run)));
            return run.run() ? 0 : FAILED;
        }
    }

    private static void close(ExampleRun run) {
        try {
            run.close();
        } catch (IOException e) {
            System.err.println("althing example: cannot delete its files: " + e.getMessage());
        }
    }
}
