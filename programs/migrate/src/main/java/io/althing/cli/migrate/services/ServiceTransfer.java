package io.althing.cli.migrate.services;

import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationDifferences;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Attempts;
import io.althing.cli.migrate.engine.FollowerHost;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.engine.Pass;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.cli.migrate.services.Snapshot.Pair;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The [Transfer] for the instances of services. Each round reads both registries. A [Pass] then
/// adds, renews and removes copies, so that each registry has a copy of every instance of the
/// other.
///
/// Other migrations stop when they detect that a side has lost data. A registry cannot store the
/// mark that this needs, and stopping would let all copies expire. So after its start and after
/// each failure, this class assumes that a registry may have come back empty or older. It *holds*
/// the copies that then lack their originals: they stay until the applications have had time to
/// register again, and no switch succeeds meanwhile.
///
/// The registries cannot reject the writes of a process from which another has taken the migration
/// over. The old process notices that within a second, when it next reports to the cluster. The new
/// process corrects whatever the old one has written until then.
public final class ServiceTransfer implements Transfer {
    /// Limits the writes of one round to a registry, so that renewals never wait long.
    static final int WRITES_MAX = 1_000;

    /// A registry lists a write only after a moment. An equal write is not repeated before this.
    private static final Duration REPEAT = Duration.ofSeconds(5);

    /// Renewals come first, and then removals, because an instance that is gone makes calls fail.
    private static final List<Match> URGENCY = List.of(Match.EQUAL, Match.DIFFERENT, Match.MISSING);

    private static final int EXAMPLES_MAX = 10;
    private static final int LEAVE_ATTEMPTS = 10;
    private static final String STILL_COPIED = "instances are still copied in both directions";

    private final Ledger ledger;
    private final FollowerHost host;
    private final Side source;
    private final Side cluster;
    private final Duration interval;

    /// The time between two renewals of a copy, and the time for which a copy is held.
    private final Duration period;

    private boolean mayHaveLostInstances = true;

    /// The instances that the last pass has found only in the source.
    private List<Registration> unmoved = List.of();

    /// A registry, and what the follower knows about the copies in it, by their ids.
    ///
    /// @param heldNanos since when each held copy lacks its original
    private record Side(BridgedRegistry registry, Attempts<String> attempts, Map<String, Long> heldNanos) {}

    /// Creates a transfer.
    ///
    /// @param keep how long a copy outlives its last renewal
    /// @param interval the pause between two rounds
    public ServiceTransfer(
            Ledger ledger, BridgedRegistry source, BridgedRegistry cluster, Duration keep, Duration interval) {
        this.ledger = ledger;
        this.host = ledger.surroundings();
        this.source = new Side(source, new Attempts<>(), new HashMap<>());
        this.cluster = new Side(cluster, new Attempts<>(), new HashMap<>());
        this.period = keep.dividedBy(4);
        this.interval = interval;
    }

    @Override
    public Traits traits() {
        return new Traits(false, false, Duration.ZERO);
    }

    /// Runs slow work so that the follower does not look stopped meanwhile.
    private <T> T whileReporting(JsonServer.Work<T> work) throws IOException {
        return host.each(List.of(work), JsonServer.Work::run, ledger::heartbeat).getFirst();
    }

    @Override
    public void failed(Exception failure) {
        mayHaveLostInstances = true;
        source.attempts().names().clear();
        cluster.attempts().names().clear();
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
            host.pause(interval);
            return true;
        });
        return outcome;
    }

    private Outcome pass() throws IOException {
        long began = host.nanos();
        Snapshot snapshot = whileReporting(() -> Snapshot.read(source.registry(), cluster.registry(), (_, _) -> {}));
        boolean isComplete;
        try {
            isComplete = update(cluster, snapshot.towardsCluster());
        } catch (IOException e) {
            // A registry that can be read but not written must not stop the copies in the other registry.
            update(source, snapshot.towardsSource());
            throw e;
        }
        isComplete &= update(source, snapshot.towardsSource());
        mayHaveLostInstances = false;
        List<String> problems = Stream.of(cluster, source)
                .flatMap(side -> side.attempts().problems().stream())
                .toList();
        if (isComplete && problems.isEmpty()) {
            ledger.completeAt(began);
        }
        unmoved = snapshot.unmoved();
        ledger.progress()
                .setInstances(snapshot.counts())
                .setComparedItems(snapshot.instances())
                .clearComparing();
        if (ledger.migration().getPhase() == Phase.SWITCHED) {
            recordStrays(ledger.progress());
        }
        return new Outcome(
                problems.isEmpty()
                        ? ""
                        : "copies that cannot be written: " + problems.size() + ", such as " + problems.getFirst(),
                0,
                isComplete,
                0);
    }

    /// Updates the copies in a registry. Returns false if work is left for a later round.
    private boolean update(Side side, Collection<Pair> pairs) throws IOException {
        Map<String, Pair> orphans = new TreeMap<>();
        pairs.stream().filter(Pair::isOrphan).forEach(each -> orphans.put(each.copyId(), each));
        side.heldNanos().keySet().retainAll(orphans.keySet());
        side.attempts().names().retainAll(pairs.stream().map(Pair::copyId).collect(Collectors.toSet()));
        // Writes that the registry has rejected before must not keep others waiting.
        List<Pair> due = pairs.stream()
                .filter(each -> !isHeld(side, each) && side.attempts().isDue(each.copyId(), each, host.nanos()))
                .sorted(Comparator.comparingInt((Pair each) -> URGENCY.indexOf(each.match()))
                        .thenComparing(each -> side.attempts().isRepeated(each.copyId(), each)))
                .toList();
        long limit = due.stream().filter(each -> each.match() == Match.EQUAL).count() + WRITES_MAX;
        Part<Pair> copies = Part.of(
                "copies",
                due.stream().limit(limit).toList(),
                Pair::copyId,
                batch -> batch.stream().map(Pair::match).toList(),
                batch -> host.each(batch, each -> attempt(side, each), ledger::heartbeat));
        Pass.of(copies.inBatchesOf(WRITES_MAX, _ -> 0), Set.copyOf(URGENCY), _ -> {});
        List<Pair> held =
                orphans.values().stream().filter(each -> isHeld(side, each)).toList();
        beginToHold(
                side,
                held.stream()
                        .filter(each -> !side.heldNanos().containsKey(each.copyId()))
                        .toList());
        return due.size() <= limit && held.isEmpty();
    }

    /// Repeated failures must not hold a copy for ever, so each copy has its own limit.
    private boolean isHeld(Side side, Pair pair) {
        return side.heldNanos().get(pair.copyId()) instanceof Long since
                ? !host.hasPassed(period, since)
                : pair.isOrphan() && mayHaveLostInstances;
    }

    /// No application registers a persistent instance again, so its copy may be the last one.
    private void beginToHold(Side side, List<Pair> orphans) throws IOException {
        if (!orphans.isEmpty()) {
            List<MigrationItem> items = orphans.stream()
                    .map(each -> each.copies().getFirst().asItem())
                    .toList();
            host.keep(items);
            orphans.forEach(each -> side.heldNanos().put(each.copyId(), host.nanos()));
        }
    }

    /// Writes the copies of one instance, and returns whether the registry has accepted that. A
    /// registry that rejects one copy must still get the others.
    private boolean attempt(Side side, Pair pair) throws IOException {
        long began = host.nanos();
        boolean isIgnored = side.attempts().isRepeated(pair.copyId(), pair)
                && !pair.difference().isEmpty();
        String problem = isIgnored ? pair.endpoint() + ": " + pair.difference() + ", although it was written" : "";
        try {
            pair.writeTo(side.registry());
        } catch (JsonServer.Refused e) {
            problem = pair.endpoint() + ": " + e.getMessage();
        }
        boolean isRenewed = pair.match() == Match.EQUAL && problem.isEmpty();
        long waitNanos = isRenewed ? period.toNanos() : Math.min(REPEAT.toNanos(), period.toNanos());
        side.attempts().note(pair.copyId(), pair, began + waitNanos, problem);
        return problem.isEmpty();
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
                    .setTimeMillis(host.millis()));
            host.log("WARNING: after the switch, instances are registered only in the source: " + named(unmoved));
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
        if (running.isEmpty() && !cluster.heldNanos().isEmpty()) {
            return "the source may have lost instances whose applications have not registered again yet: try again in "
                    + period.toSeconds() + " s";
        }
        return running.isEmpty() ? "" : "move the instances that are registered only in the source: " + named(running);
    }

    @Override
    public void closeSource() {
        ledger.report(Phase.SWITCHING);
    }

    @Override
    public void openCluster() throws IOException {
        for (Registration each : unmoved) {
            cluster.registry().adopt(each);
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
            host.pause(interval);
            try {
                Snapshot snapshot = Snapshot.read(source.registry(), cluster.registry(), (_, _) -> {});
                removeCopies(source, snapshot.source());
                removeCopies(cluster, snapshot.cluster());
                return;
            } catch (IOException e) {
                if (attempt == LEAVE_ATTEMPTS) {
                    throw new IOException(
                            e.getMessage() + "; the copies expire, except for persistent instances of Nacos", e);
                }
            }
        }
    }

    private static void removeCopies(Side side, List<Registration> listed) throws IOException {
        for (Registration each : listed) {
            if (each.isCopy()) {
                side.registry().remove(each);
            }
        }
    }
}
