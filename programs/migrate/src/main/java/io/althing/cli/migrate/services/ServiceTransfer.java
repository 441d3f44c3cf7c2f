package io.althing.cli.migrate.services;

import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationDifferences;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.services.Registration.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// The [Transfer] of instances, which runs a [Bridge]. It needs no marks of the history, because it
/// removes nothing but its own copies.
///
/// The registries cannot check a fence. So a follower that has been replaced may write until its
/// next report, which is due within a second. Its successor corrects these writes.
final class ServiceTransfer implements Transfer {
    private static final int EXAMPLES_MAX = 10;
    private static final int LEAVE_ATTEMPTS = 10;
    private static final String STILL_COPIED = "instances are still copied in both directions";

    private final Ledger ledger;
    private final Bridge bridge;
    private final ClusterRegistry cluster;
    private final Duration interval;

    /// The instances that the last pass has found only in the source.
    private List<Registration> unmoved = List.of();

    ServiceTransfer(Ledger ledger, Bridge bridge, ClusterRegistry cluster, Duration interval) {
        this.ledger = ledger;
        this.bridge = bridge;
        this.cluster = cluster;
        this.interval = interval;
    }

    @Override
    public Traits traits() {
        return new Traits(false, false, Duration.ZERO);
    }

    /// Runs slow work on another thread, so that the follower does not look stopped meanwhile. If a
    /// report fails, the work is cancelled.
    private <T> T whileReporting(Callable<T> work) throws IOException {
        try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<T> result = worker.submit(work);
            try {
                while (!result.isDone()) {
                    Waits.pause(Duration.ofMillis(10));
                    ledger.heartbeat();
                }
                return Waits.result(result);
            } finally {
                result.cancel(true);
            }
        }
    }

    /// Makes a pass. No side is ever closed, so a switch or a rollback has nothing more to copy.
    @Override
    public Outcome copy(Round round) throws IOException {
        if (round != Round.ROUTINE) {
            return Outcome.DONE;
        }
        Outcome outcome = pass();
        ledger.report();
        whileReporting(() -> {
            Waits.pause(interval);
            return true;
        });
        return outcome;
    }

    private Outcome pass() throws IOException {
        long began = System.nanoTime();
        Bridge.Pass pass = whileReporting(bridge::pass);
        List<String> problems = pass.problems();
        if (pass.isComplete() && problems.isEmpty()) {
            ledger.completeAt(began);
        }
        unmoved = pass.snapshot().unmoved();
        ledger.progress()
                .setInstances(pass.snapshot().counts())
                .setComparedItems(pass.snapshot().instances())
                .clearComparing();
        if (ledger.migration().getPhase() == Phase.SWITCHED) {
            recordStrays(ledger.progress());
        }
        return new Outcome(
                problems.isEmpty()
                        ? ""
                        : "copies that cannot be written: " + problems.size() + ", such as " + problems.getFirst(),
                0,
                pass.isComplete(),
                0);
    }

    private void recordStrays(MigrationProgress.Builder progress) {
        List<String> examples = unmoved.stream()
                .limit(EXAMPLES_MAX)
                .map(each -> each.endpoint() + ": registered only in the source")
                .toList();
        MigrationDifferences before = progress.getStrayWrites();
        if (unmoved.isEmpty()) {
            progress.clearStrayWrites();
        } else if (before.getCount() != unmoved.size()
                || !before.getExamplesList().equals(examples)) {
            progress.setStrayWrites(MigrationDifferences.newBuilder()
                    .setCount(unmoved.size())
                    .addAllExamples(examples)
                    .setTimeMillis(System.currentTimeMillis()));
            ledger.surroundings()
                    .log("WARNING: after the switch, instances are registered only in the source: " + named(unmoved));
        }
    }

    private static String named(List<Registration> instances) {
        return instances.stream()
                        .limit(EXAMPLES_MAX)
                        .map(each -> each.endpoint().toString())
                        .collect(Collectors.joining(", "))
                + (instances.size() > EXAMPLES_MAX ? ", and " + (instances.size() - EXAMPLES_MAX) + " more" : "");
    }

    /// Decides on what the registries have after the operator has asked for the switch.
    @Override
    public String prepareSwitch() throws IOException {
        pass();
        List<Registration> running =
                unmoved.stream().filter(each -> each.role() != Role.PERSISTENT).toList();
        return running.isEmpty() ? "" : "move the instances that are registered only in the source: " + named(running);
    }

    @Override
    public void closeSource() {
        ledger.report(Phase.SWITCHING);
    }

    @Override
    public void openCluster() throws IOException {
        for (Registration each : unmoved) {
            cluster.adopt(each);
            ledger.heartbeat();
        }
        ledger.progress()
                .setOutcome(STILL_COPIED
                        + (unmoved.isEmpty()
                                ? ""
                                : "; persistent instances that are now registered on both sides: " + unmoved.size()));
        ledger.report(Phase.SWITCHED);
    }

    @Override
    public void returnToSource() {
        ledger.progress().clearStrayWrites().setOutcome(STILL_COPIED);
        ledger.report(Phase.FOLLOWING);
    }

    @Override
    public void leave() throws IOException {
        for (int attempt = 1; ; attempt++) {
            // Nacos lists a copy that was just written only after a moment.
            Waits.pause(interval);
            try {
                bridge.removeCopies();
                return;
            } catch (IOException e) {
                if (attempt == LEAVE_ATTEMPTS) {
                    throw new IOException(
                            e.getMessage() + "; the copies expire, except for persistent instances of Nacos", e);
                }
            }
        }
    }
}
