package io.althing.chaos.lock;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.SessionOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// The program of a client process that competes for locks, with one session and several worker
/// threads. It prints its reports to standard output. The lines `rest` and `go` on standard input
/// pause and resume its work, and it exits when that input ends.
public final class LockClient {
    /// The main class with which a client process is started.
    public static final String MAIN = "io.althing.chaos.Main";

    /// The first argument, which makes the main class run as a lock client.
    public static final String COMMAND = "hold";

    private static final System.Logger LOG = System.getLogger(LockClient.class.getName());
    private static final int FAILED = 70;

    /// The TTL of the session. It is the shortest that a member with an election timeout of one
    /// second grants.
    private static final Duration TTL = Duration.ofSeconds(2);

    private static final List<ContendedResource> WORK = List.of(
            ContendedResource.FAIR,
            ContendedResource.FAIR,
            ContendedResource.UNFAIR,
            ContendedResource.LIMITED,
            ContendedResource.READ_WRITE,
            ContendedResource.READ_WRITE,
            ContendedResource.SEMAPHORE,
            ContendedResource.SEMAPHORE,
            ContendedResource.ELECTION);

    private final PrintStream out;
    private final Set<Long> sessions = new HashSet<>();
    private final WorkerPause breaks = new WorkerPause(() -> say(new LockClientReport.Idle()));

    private LockClient(PrintStream out) {
        this.out = out;
    }

    /// The command-line arguments of a client process.
    ///
    /// @param isFenced whether writes to the protected keys in the cluster check fencing tokens
    public record LaunchArguments(List<String> endpoints, URI register, long seed, boolean isFenced) {
        /// Formats these values as the arguments that follow [#COMMAND].
        public List<String> arguments() {
            return List.of(
                    String.join(",", endpoints), register.toString(), Long.toString(seed), Boolean.toString(isFenced));
        }

        /// Parses a command line whose first argument is [#COMMAND].
        public static LaunchArguments parse(List<String> arguments) {
            return new LaunchArguments(
                    List.of(arguments.get(1).split(",", -1)),
                    URI.create(arguments.get(2)),
                    Long.parseLong(arguments.get(3)),
                    Boolean.parseBoolean(arguments.get(4)));
        }
    }

    /// Runs the workers until the input ends.
    public static void run(LaunchArguments launchArguments, InputStream in, PrintStream out) throws IOException {
        new LockClient(out).work(launchArguments, in);
    }

    private void work(LaunchArguments launchArguments, InputStream in) throws IOException {
        SplittableRandom seeds = new SplittableRandom(launchArguments.seed());
        AlthingOptions options = AlthingOptions.defaults()
                .lazily()
                .session(SessionOptions.defaults().ttl(TTL));
        try (Althing althing = Althing.connect(launchArguments.endpoints(), options)) {
            List<ProtectedResource> resources = List.of(
                    new ProtectedRegister(launchArguments.register()),
                    new ProtectedKey(althing, launchArguments.isFenced()));
            for (ContendedResource what : WORK) {
                LockWorker lockWorker =
                        new LockWorker(what, althing.locks(), resources, seeds.split(), breaks, this::say);
                Thread.ofPlatform()
                        .daemon()
                        .name(what.label())
                        .uncaughtExceptionHandler(LockClient::fail)
                        .start(lockWorker);
            }
            listen(in);
        }
    }

    private void listen(InputStream in) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            switch (line) {
                case "rest" -> breaks.begin();
                case "go" -> breaks.end();
                default -> throw new IOException("unknown command: " + line);
            }
        }
        breaks.endAll();
    }

    /// Halts the process because a worker has thrown an unexpected exception. The test driver
    /// reports the exit as a failure.
    private static void fail(Thread worker, Throwable failure) {
        LOG.log(System.Logger.Level.ERROR, worker.getName() + " has failed", failure);
        Runtime.getRuntime().halt(FAILED);
    }

    private synchronized void say(LockClientReport lockClientReport) {
        boolean isNews = !(lockClientReport instanceof LockClientReport.SessionOpened(var session, var _))
                || sessions.add(session);
        if (isNews) {
            out.println(lockClientReport.line());
            out.flush();
        }
    }
}
