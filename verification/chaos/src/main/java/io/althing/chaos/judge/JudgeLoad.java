package io.althing.chaos.judge;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.load.ClientHistory;
import io.althing.chaos.load.ClientLoad;
import io.althing.chaos.load.LoadKind;
import io.althing.chaos.load.Statistic;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Real clients of one protocol, whose history another project's checker judges: etcd's validator,
/// or Porcupine. Each step of the fault plan is one round with its own history.
public final class JudgeLoad implements ClientLoad {
    /// How long the clients work before the fault of a round begins.
    private static final Duration LEAD_TIME = Duration.ofSeconds(1);

    /// What the judge counts, in the order of its replies. Only etcd's judge has the last two.
    private static final List<String> COUNTED =
            List.of("reads", "writes", "unanswered writes", "reads of past revisions", "watch events");

    private static final int COUNTED_FOR_ALL = 3;

    private final boolean isEtcd;
    private final AvailabilityProbe availabilityProbe;
    private final Path root;
    private final Consumer<String> out;
    private final MergedJournals journals;
    private final JudgeProcess judge;
    private final long[] totals = new long[COUNTED.size()];
    private int rounds;

    /// Starts the judge, which [JudgeProcess#build] has built, and adds flags to the members.
    public JudgeLoad(
            LoadKind kind,
            ChaosCluster chaosCluster,
            AvailabilityProbe availabilityProbe,
            Path root,
            Consumer<String> out)
            throws IOException {
        this.isEtcd = kind == LoadKind.ETCD;
        this.availabilityProbe = availabilityProbe;
        this.root = root;
        this.out = out;
        this.journals = new MergedJournals(chaosCluster.members().stream()
                .map(member -> member.directory())
                .toList());
        List<String> addresses = new ArrayList<>();
        for (MemberProcess member : chaosCluster.members()) {
            addresses.add(isEtcd ? configureEtcd(member) : configureProtocol(member, kind.label()));
        }
        this.judge = new JudgeProcess(kind.label(), addresses, root);
    }

    /// Returns the program with the options for these loads. If members restart, the second JIT
    /// compiler costs more than it gains. Small segments are faster to create and to read.
    public static ServerProgram tuned(ServerProgram program, List<FaultKind> faults) {
        ServerProgram compiled =
                faults.stream().anyMatch(FaultKind::restartsMembers) ? program.forShortRuns() : program;
        return compiled.with(List.of("-Dalthing.segment.bytes=" + (16 << 20)), List.of());
    }

    private static String configureEtcd(MemberProcess member) {
        // The interval of etcd's own tests.
        member.addFlags(List.of("--watch-progress-notify-interval=100ms"));
        return member.client.endpoint();
    }

    private static String configureProtocol(MemberProcess member, String protocol) throws IOException {
        String address = "127.0.0.1:" + FreePorts.take(1).getFirst();
        member.addFlags(List.of("--protocols=" + protocol, "--" + protocol + "-listen-urls=tcp://" + address));
        return address;
    }

    @Override
    public void start() {
        resume();
    }

    @Override
    public void resume() {
        try {
            judge.call("start");
            availabilityProbe.start();
            LockSupport.parkNanos(LEAD_TIME.toNanos());
            if (isEtcd) {
                journals.keep();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isPauseDue(long workedNanos) {
        return true;
    }

    @Override
    public ClientHistory quiesce() {
        try {
            judge.call("stop");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        availabilityProbe.stopAndForget();
        return new Round();
    }

    private final class Round implements ClientHistory {
        @Override
        public CheckCounts check() {
            long before = operations();
            Path persisted = root.resolve("persisted-requests.json").toAbsolutePath();
            try {
                if (isEtcd) {
                    Files.writeString(persisted, PersistedRequests.ofLastRound(journals.newestFirst()));
                }
                String[] counts = judge.call("check " + persisted).split(" ");
                Arrays.setAll(totals, i -> totals[i] + Long.parseLong(counts[i]));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            out.accept(String.format(Locale.ROOT, "round %d passed; so far ", ++rounds)
                    + figures().stream()
                            .map(each -> each.number() + " " + each.what())
                            .collect(Collectors.joining(", ")));
            return new CheckCounts(operations() - before, 0);
        }

        @Override
        public Stream<String> lines() {
            return Stream.of("The judge has saved the history beside this file, in history.html or in etcd-report.");
        }
    }

    /// Returns the number of answered reads and writes in the rounds that have passed.
    private long operations() {
        return totals[0] + totals[1];
    }

    @Override
    public List<Statistic> figures() {
        List<Statistic> figures = new ArrayList<>(List.of(Statistic.of("operations", operations())));
        for (int i = 0; i < (isEtcd ? COUNTED.size() : COUNTED_FOR_ALL); i++) {
            figures.add(Statistic.of(COUNTED.get(i), totals[i]));
        }
        return figures;
    }

    @Override
    public void close() {
        judge.close();
    }
}
