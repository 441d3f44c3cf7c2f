package io.althing.example.transfer.run;

import io.althing.client.Althing;
import io.althing.client.transaction.TransactionSummary;
import io.althing.example.transfer.business.Scenario;
import io.althing.example.transfer.business.Service;
import io.althing.example.transfer.process.EffectLog.Effects;
import io.althing.example.transfer.process.EffectLog.Part;
import io.althing.example.transfer.process.ServiceProcess;
import io.althing.testkit.MemberPages;
import io.althing.testkit.TestCluster;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// One run of the example. It starts three services with their databases, a cluster of three
/// members and an application, and checks the result.
public final class ExampleRun implements AutoCloseable {
    /// The kind of database for each service, in the order of the services.
    public static final List<DatabaseKind> DATABASES =
            List.of(DatabaseKind.POSTGRESQL, DatabaseKind.POSTGRESQL, DatabaseKind.MARIADB);

    private static final int MEMBERS = 3;

    private static final Duration PROGRESS = Duration.ofSeconds(5);
    private static final Duration STALL_LIMIT = Duration.ofMinutes(3);
    private static final Duration END_LIMIT = Duration.ofMinutes(2);
    private static final int MISTAKES_SHOWN = 10;

    private final RunOptions options;
    private final Scenario scenario;
    private final Consumer<String> out;
    private final Path folder;
    private final TestCluster cluster;
    private final Map<Integer, ServiceHost> services = new ConcurrentSkipListMap<>();
    private final Progress progress;
    private final ChildProcess application;
    private final long beganNanos = System.nanoTime();
    private volatile int reportedBeforeKill;
    private boolean isPassed;
    private boolean isClosed;

    /// Prepares a run, but starts no process.
    ///
    /// @param out receives the progress, line by line
    public ExampleRun(RunOptions options, ServerProgram serverProgram, Consumer<String> out) throws IOException {
        this.options = options;
        this.scenario = Scenario.of(options.scenario());
        this.out = out;
        this.folder = Files.createTempDirectory("althing-example");
        this.progress = new Progress(options.transactions());
        this.cluster = TestCluster.ofProcesses(folder, MEMBERS, "--participant-networks=127.0.0.0/8")
                // Frequent snapshots let killed members catch up from a snapshot too.
                .withFlags("--snapshot-count=500", "--snapshot-catchup-entries=300")
                .withCommand(_ -> serverProgram.command(List.of()));
        this.application =
                new ChildProcess(folder.resolve("application.log"), this::applicationArguments, progress::finished);
    }

    private List<String> applicationArguments() {
        return List.of(
                "begin",
                options.scenario(),
                String.join(",", cluster.urls()),
                services.values().stream().map(ServiceHost::url).collect(Collectors.joining(",")),
                Integer.toString(progress.firstMissing()),
                Integer.toString(options.transactions()));
    }

    /// Runs the example. Returns whether all balances match, no transaction is open, and each
    /// effect happened exactly once or was undone.
    ///
    /// @throws AssertionError if a process does not start, or if transactions do not finish
    public boolean run() throws IOException, SQLException {
        out.accept("starting PostgreSQL twice, MariaDB, and " + MEMBERS + " members; logs in " + folder);
        start();
        out.accept(String.format(
                Locale.ROOT,
                "%,d %s%s",
                options.transactions(),
                scenario.noun(),
                options.isChaos() ? ", with faults, seed " + options.seed() : ""));
        Kills kills = new Kills(victims(), options.seed());
        if (options.isChaos()) {
            kills.start();
        }
        application.start();
        awaitEnd(kills);
        kills.stop();
        report(kills);
        if (options.isChaos()) {
            // Wait for delayed calls, so that the check also shows that they had no effect.
            LockSupport.parkNanos(ServiceProcess.DELAY_MAX.toNanos());
        }
        isPassed = check();
        out.accept(isPassed ? "passed" : "failed; logs are kept in " + folder);
        return isPassed;
    }

    private void awaitEnd(Kills kills) {
        int count = 0;
        long changedNanos = System.nanoTime();
        while (!Polling.isTrueWithin(PROGRESS, progress::isComplete)) {
            report(kills);
            if (progress.count() > count) {
                count = progress.count();
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > STALL_LIMIT.toNanos()) {
                throw new AssertionError("no transaction has ended for " + STALL_LIMIT.toMinutes()
                        + " minutes: see application.log and the other logs in " + folder);
            }
        }
    }

    private void start() throws IOException {
        List<Service> all = scenario.services();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> started = new ArrayList<>();
            started.add(threads.submit(cluster::startAll));
            for (int i = 0; i < all.size(); i++) {
                int number = i;
                started.add(threads.submit(() -> services.put(
                        number, ServiceHost.start(options, all.get(number), DATABASES.get(number), folder))));
            }
            for (Future<?> each : started) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot start: " + e.getCause(), e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<Kills.Victim> victims() {
        List<Kills.Victim> victims = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            int member = i;
            victims.add(new Kills.Victim(
                    "members",
                    () -> cluster.kill(member),
                    () -> cluster.restart(member),
                    () -> MemberPages.isHealthy(cluster.url(member))));
        }
        for (ServiceHost service : services.values()) {
            victims.add(
                    new Kills.Victim("services", service.process::kill, service.process::start, service::isReachable));
        }
        victims.add(new Kills.Victim(
                "applications",
                this::killApplication,
                application::start,
                () -> progress.count() > reportedBeforeKill));
        return victims;
    }

    private void killApplication() {
        application.kill();
        reportedBeforeKill = progress.count();
    }

    private void report(Kills kills) {
        long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
        out.accept(String.format(
                Locale.ROOT,
                "%4d s  %,7d %s are over%s",
                seconds,
                progress.count(),
                scenario.noun(),
                options.isChaos() ? ", killed so far: " + kills.counts() : ""));
    }

    private boolean check() throws SQLException {
        List<TransactionSummary> transactions;
        try (Althing althing = cluster.connect()) {
            Polling.await(
                    "all transactions are over",
                    END_LIMIT,
                    () -> Audit.transactions(althing.transactionAdmin()).stream()
                            .allMatch(each -> each.state().isOver()));
            transactions = Audit.transactions(althing.transactionAdmin());
        }
        Map<Part, Effects> journal = new HashMap<>();
        for (ServiceHost service : services.values()) {
            service.readJournal(journal);
        }
        Audit audit = Audit.of(transactions, journal);
        out.accept(String.format(
                Locale.ROOT,
                "%,d committed, %,d rolled back, 0 open; %,d effects are missing, double or not undone",
                audit.committed(),
                audit.rolledBack(),
                audit.mistakes().size()));
        audit.mistakes().stream().limit(MISTAKES_SHOWN).forEach(out);
        boolean isComplete = transactions.size() == options.transactions();
        if (!isComplete) {
            out.accept(
                    "the cluster knows " + transactions.size() + " transactions instead of " + options.transactions());
        }
        return areBalancesRight() && isComplete && audit.mistakes().isEmpty();
    }

    private boolean areBalancesRight() throws SQLException {
        List<Connection> databases = new ArrayList<>();
        try {
            for (ServiceHost service : services.values()) {
                databases.add(service.connect());
            }
            List<Scenario.Balance> balances = scenario.balances(databases);
            for (Scenario.Balance each : balances) {
                out.accept(String.format(
                        Locale.ROOT,
                        "%s: %,d%s",
                        each.what(),
                        each.actual(),
                        each.isRight() ? "" : ", WRONG, expected " + each.expected()));
            }
            return balances.stream().allMatch(Scenario.Balance::isRight);
        } finally {
            for (Connection database : databases) {
                database.close();
            }
        }
    }

    /// Ends all processes. Deletes the logs if the run has passed.
    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        application.close();
        for (ServiceHost service : services.values()) {
            service.close();
        }
        cluster.close();
        if (isPassed) {
            FileTrees.delete(folder);
        }
    }
}
