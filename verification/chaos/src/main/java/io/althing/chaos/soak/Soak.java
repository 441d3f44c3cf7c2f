package io.althing.chaos.soak;

import io.althing.chaos.soak.Samples.Sample;
import io.althing.client.error.AlthingException;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// One run of the soak test: three members with short retentions, authentication and backups, a
/// client of each protocol, and mild faults. Only the last member restarts. A restart would hide a
/// leak of memory, threads or files, so these are measured at the other two. All three lead in turn.
///
/// The chart and the samples are written after each sample, so an interrupted run leaves them too.
public final class Soak implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int RESTARTED = MEMBERS - 1;
    private static final Duration RESTART_INTERVAL = Duration.ofMinutes(10);
    private static final int SAMPLES = 120;
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(10);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(30);
    private static final int SAMPLES_PER_FAULT = 2;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /// The shortest run whose trends count. The warm-up of a shorter run ends before the members'
    /// buffers of recent revisions are full.
    private static final Duration JUDGED_MIN = Duration.ofMinutes(45);

    private static final Pattern LISTEN_FLAG = Pattern.compile("--([\\w-]+-listen-(?:urls|udp))=\\w+://(.*)");

    /// Everything that expires does so within minutes, and the journal is cut often.
    private static final String[] FLAGS = {
        "--auto-compaction-retention=1m",
        "--transaction-retention=1m",
        "--consumer-group-retention=1m",
        "--audit-retention=1m",
        // With a shorter life, the client of Nacos can renew its login too late.
        "--auth-token-ttl=120",
        "--backup-full-interval=1m",
        "--backup-retention=3m",
        "--snapshot-count=2000",
        "--snapshot-catchup-entries=500"
    };

    private static final String[] JVM_OPTIONS = {
        "-Dalthing.history.seconds=60",
        // A light load would need hours to fill the default caches and segment, which would look like a leak.
        "-Dalthing.segment.bytes=" + (1 << 20),
        "-Dalthing.cache.bytes=" + (2 << 20),
        "-Dalthing.block.cache.bytes=" + (2 << 20),
        // The whole heap is resident from the start, so that resident memory grows only with native memory.
        "-Xms256m",
        "-XX:+AlwaysPreTouch",
        // By default, a full collection leaves some garbage in place.
        "-XX:MarkSweepAlwaysCompactCount=1",
        "-Djava.rmi.server.hostname=127.0.0.1"
    };

    private final Duration duration;
    private final Path chart;
    private final Path folder;
    private final Consumer<String> out;
    private final List<ClientModule> modules;
    private final TestCluster cluster;
    private final SoakOperator operator;
    private final RoundLog rounds;
    private final Samples samples = new Samples();

    /// The processes of the clients, by their log files.
    private final Map<Path, Process> clients = new ConcurrentSkipListMap<>();

    private int restarts;
    private volatile boolean keepsFolder;
    private volatile boolean isClosed;

    /// Prepares a run.
    ///
    /// @param chart the SVG file to write; the samples go to a CSV file beside it
    /// @param checkout the checkout that contains the compiled clients
    /// @param out receives the lines for the user
    public Soak(Duration duration, Path chart, Path checkout, Consumer<String> out) throws IOException {
        this.duration = duration;
        this.chart = chart;
        this.out = out;
        this.modules = ClientModule.findAll(checkout);
        this.folder = Files.createTempDirectory("althing-soak");
        this.cluster = TestCluster.ofProcesses(folder, MEMBERS, FLAGS)
                .withJvmOptions(JVM_OPTIONS)
                .withProtocols("all");
        this.operator = new SoakOperator(cluster, folder);
        this.rounds = new RoundLog(
                Files.createFile(folder.resolve("rounds.txt")),
                modules.stream()
                        .flatMap(module -> module.classNames().stream())
                        .map(SoakClient::nameOf)
                        .toList());
    }

    /// Runs the test, prints its result, and returns whether it has passed.
    public boolean run() throws IOException {
        List<String> problems = new ArrayList<>();
        try {
            start();
            out.accept("The run takes " + duration.toMinutes() + " min. It updates " + chart + " and " + csv()
                    + " after each sample. The logs are in " + folder + ".");
            measure();
            clients.values().forEach(ChildProgram::kill);
            cluster.awaitEqualStates();
            out.accept(operator.restoreBackup());
        } catch (AssertionError | IOException | RuntimeException e) {
            if (isClosed) {
                return false;
            }
            problems.add("the run ended early: " + (e.getMessage() == null ? e.getCause() : e.getMessage()));
        }
        rounds.summary().forEach(out);
        out.accept("restarts: " + restarts);
        problems.addAll(rounds.problems());
        problems.addAll(operator.loggedDefects());
        List<String> trends = printTrends();
        boolean isJudged = duration.compareTo(JUDGED_MIN) >= 0;
        problems.addAll(isJudged ? trends : List.of());
        problems.forEach(problem -> out.accept("FAILED: " + problem));
        keepsFolder = !problems.isEmpty();
        if (keepsFolder) {
            out.accept("The logs and data of the members and clients stay in " + folder + ".");
        } else {
            out.accept(
                    isJudged
                            ? "Passed: no measure has a trend."
                            : "The clients worked. Trends were not judged: that needs a run of at least "
                                    + JUDGED_MIN.toMinutes() + " min.");
        }
        return problems.isEmpty();
    }

    private void start() throws IOException {
        RestartingCluster.advertise(cluster, "--apollo-service-addresses", "apollo-listen-urls");
        RestartingCluster.advertise(cluster, "--redis-advertised-addresses", "redis-listen-urls");
        RestartingCluster.advertise(cluster, "--rocketmq-advertised-addresses", "rocketmq-classic-listen-urls");
        String token = operator.startCluster();
        List<String> properties = new ArrayList<>(List.of(
                "-D" + SoakSession.ROUNDS_PROPERTY + "=" + folder.resolve("rounds.txt"),
                "-Djava.io.tmpdir=" + Files.createDirectory(folder.resolve("clients"))));
        addresses()
                .forEach((flag, all) ->
                        properties.add("-D" + SoakSession.ADDRESSES_PROPERTY + flag + "=" + String.join(",", all)));
        for (ClientModule module : modules) {
            Path log = folder.resolve(module.folder().getFileName() + ".log");
            ChildProgram program = module.program()
                    .jvmOptions(properties.toArray(String[]::new))
                    .environment(SoakSession.TOKEN_VARIABLE, token)
                    .environment("ALTHING_TASKS_USER", SoakSession.SDK_USER + ":" + SoakSession.SDK_PASSWORD);
            clients.put(log, program.logTo(log).start().process());
        }
    }

    /// Returns `host:port` of all members, for each flag with a listen address.
    private Map<String, List<String>> addresses() {
        Map<String, List<String>> addresses = new TreeMap<>();
        for (int member = 0; member < MEMBERS; member++) {
            addresses
                    .computeIfAbsent("listen-client-urls", _ -> new ArrayList<>())
                    .add(cluster.endpoint(member).getAuthority());
            for (String flag : cluster.flags(member)) {
                Matcher listener = LISTEN_FLAG.matcher(flag);
                if (listener.matches()) {
                    addresses
                            .computeIfAbsent(listener.group(1), _ -> new ArrayList<>())
                            .add(listener.group(2));
                }
            }
        }
        return addresses;
    }

    private void measure() throws IOException {
        List<MemberProbe> probes = new ArrayList<>();
        for (int member = 0; member < RESTARTED; member++) {
            probes.add(new MemberProbe(cluster, member));
        }
        long intervalNanos = Math.clamp(duration.toNanos() / SAMPLES, INTERVAL_MIN.toNanos(), INTERVAL_MAX.toNanos());
        // Even a short run has both kinds of restart.
        long restartSeconds = Math.min(RESTART_INTERVAL.toSeconds(), duration.toSeconds() / 3);
        long beganNanos = System.nanoTime();
        double seconds = 0;
        for (int number = 1; seconds < duration.toSeconds(); number++) {
            // After a stall, the next sample still covers a useful period.
            Polling.pauseUntil(Math.max(beganNanos + number * intervalNanos, System.nanoTime() + intervalNanos / 2));
            requireProcesses();
            double previous = seconds;
            seconds = (System.nanoTime() - beganNanos) / 1e9;
            List<Long> micros = rounds.read(seconds);
            samples.add(Measure.RATE, "clients", seconds, micros.size() / (seconds - previous));
            if (!micros.isEmpty()) {
                samples.add(Measure.P99, "clients", seconds, micros.get((micros.size() - 1) * 99 / 100) / 1e3);
            }
            for (MemberProbe probe : probes) {
                probe.sample(samples, seconds);
            }
            String metrics = cluster.metrics(RESTARTED);
            MemberProbe.sampleData(cluster, RESTARTED, metrics, samples, seconds);
            // After a failure, these pages show which feature has grown.
            Files.writeString(folder.resolve("metrics-" + Math.round(seconds) + ".txt"), metrics);
            samples.add(Measure.BACKUP, "cluster", seconds, MemberProbe.sizeMebibytes(operator.backup()));
            Files.writeString(chart, SoakChart.of(samples, seconds));
            Files.writeString(csv(), samples.csv());
            if (seconds >= (restarts + 1) * restartSeconds && seconds < duration.toSeconds()) {
                restart();
            }
            if (number % SAMPLES_PER_FAULT == 0) {
                injectFault(number / SAMPLES_PER_FAULT);
            }
        }
    }

    /// Restarts the last member, in turn after a kill and after a graceful stop.
    private void restart() {
        if (restarts++ % 2 == 0) {
            cluster.kill(RESTARTED);
        } else {
            cluster.stop(RESTARTED);
        }
        cluster.restart(RESTARTED);
        cluster.awaitServing(RESTARTED);
    }

    private Path csv() {
        return chart.resolveSibling(String.valueOf(chart.getFileName()).replaceFirst("(\\.svg)?$", ".csv"));
    }

    private void requireProcesses() {
        for (int member = 0; member < MEMBERS; member++) {
            if (!cluster.isRunning(member)) {
                throw new IllegalStateException("the member m" + member + " has stopped; see " + cluster.log(member));
            }
        }
        clients.forEach((log, process) -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("a process of clients has stopped; see " + log);
            }
        });
    }

    /// Pauses a member if `number` is odd, and otherwise moves the leadership to the next member.
    private void injectFault(int number) {
        int leader = cluster.leader();
        if (number % 2 == 1) {
            // Every second pause hits the leader.
            int paused = (leader + number / 2 % 2) % MEMBERS;
            cluster.pause(paused);
            Polling.pauseUntil(System.nanoTime() + PAUSE.toNanos());
            cluster.resume(paused);
            return;
        }
        try {
            operator.moveLeader(leader, (leader + 1) % MEMBERS);
        } catch (AlthingException e) {
            out.accept("A transfer of the leadership failed, and the run continues: " + e.getMessage());
        }
    }

    /// Prints the levels of each series, and returns a description of each trend.
    private List<String> printTrends() {
        List<String> trends = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            samples.of(measure).forEach((source, series) -> {
                List<Double> values = series.stream().map(Sample::value).toList();
                Trend.of(measure, values).ifPresent(trend -> {
                    String levels =
                            trend.levels().stream().map(SoakChart::number).collect(Collectors.joining(", "));
                    String tolerance = SoakChart.number(trend.tolerance());
                    out.accept("%-28s %-8s levels %-28s tolerance %s"
                            .formatted(measure.heading(), source, levels, tolerance));
                    if (trend.exceedsTolerance()) {
                        trends.add(measure.heading() + " of " + source + " has a trend: " + levels);
                    }
                });
            });
        }
        return trends;
    }

    /// Stops all processes, and deletes their files unless the test has failed. Any thread may call
    /// this method.
    @Override
    public synchronized void close() {
        isClosed = true;
        clients.values().forEach(ChildProgram::kill);
        cluster.close();
        try {
            if (!keepsFolder) {
                FileTrees.delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + folder, e);
        }
    }
}
