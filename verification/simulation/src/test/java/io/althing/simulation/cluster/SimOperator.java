package io.althing.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.JournalException;
import io.althing.journal.JournalSalvage;
import io.althing.node.MemberOptions;
import io.althing.node.recovery.DivergedHistory;
import io.althing.node.recovery.LogReplay;
import io.althing.platform.feature.Features;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.MembershipChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// An operator who reads the messages of stopped members, checks them against the true history, and
/// follows one of the remedies in `docs/operate/members.md`.
///
/// @param await runs the simulation until a condition holds, and fails if it never does
/// @param unsafeVoters the members that have really voted on an old copy
/// @param reached receives the names of the messages and the remedies
record SimOperator(
        SimCluster cluster,
        RandomGenerator random,
        BiConsumer<String, BooleanSupplier> await,
        Set<MemberId> unsafeVoters,
        Set<String> reached) {
    private static final long FIRST_NEW_ID = 20;

    /// Returns the keys that the operator has in the end: those of the history that is kept, and those
    /// of each history that a message has told the operator to save.
    Set<String> followAdvice() {
        List<SimMember> stopped =
                cluster.members().stream().filter(SimMember::isUnusable).toList();
        Set<String> running = new TreeSet<>();
        cluster.leader().ifPresent(leader -> running.addAll(keysOnDisk(leader)));
        stopped.forEach(member -> checkClaim(member, running));
        Set<String> keys = new TreeSet<>();
        stopped.forEach(member -> keys.addAll(keysOnDisk(member)));
        if (!stopped.isEmpty() && (cluster.leader().isEmpty() || random.nextBoolean())) {
            reached.add("kept the stopped member");
            // The recovery takes the stopped member's files, and the others' files are set aside.
            // This only models the remedy. TwoHistoriesTest executes it with real members.
            cluster.up().forEach(member -> keys.addAll(keysOnDisk(member)));
            return keys;
        }
        for (SimMember member : stopped) {
            reached.add("kept the running cluster");
            replace(member);
        }
        keys.addAll(servedKeys());
        return keys;
    }

    private void checkClaim(SimMember member, Set<String> running) {
        String message = Objects.requireNonNull(member.stopReason());
        assertThat(unsafeVoters).as("the cause of: %s", message).isNotEmpty();
        if (message.startsWith("the state of this member differs")) {
            reached.add("different states");
            assertThat(message).contains("Keep them");
            assertThat(keysOnDisk(member)).as("the keys of m%s", member.id).isNotEqualTo(running);
        } else if (message.equals(DivergedHistory.CERTAIN)) {
            reached.add("certain message");
            assertThat(running.containsAll(keysOnDisk(member)))
                    .as("the leader has all writes of m%s", member.id)
                    .isFalse();
        } else {
            reached.add("possible message");
            assertThat(unsafeVoters)
                    .as("the member that is blamed in: %s", message)
                    .anyMatch(voter -> message.startsWith("member m" + voter.value() + " has voted on an old copy")
                            || message.startsWith("member " + voter + " has voted on an old copy"));
        }
    }

    private void replace(SimMember old) {
        var id = new MemberId(FIRST_NEW_ID + old.id.value());
        SimMember leader = cluster.leader().orElseThrow();
        old.expectRemoval();
        var change = new MembershipChange.Replace(old.id.value(), id.value(), SimCluster.urls(id));
        leader.attempt(() -> leader.member().changeMembers(Caller.ANONYMOUS, change, _ -> {}));
        await.accept(
                "the new member is added",
                () -> leader.configuration().members().contains(id));
        cluster.start(cluster.join(id));
        await.accept(
                "the new member replaces the old one",
                () -> cluster.leader()
                        .map(SimMember::configuration)
                        .filter(each -> each.isVoter(id) && !each.members().contains(old.id))
                        .isPresent());
    }

    /// Returns the keys that all running members serve, once they have applied a new entry.
    private Set<String> servedKeys() {
        long index = cluster.up().stream()
                .mapToLong(each -> each.member().status().lastIndex())
                .max()
                .orElseThrow();
        await.accept(
                "all members serve",
                () -> cluster.up().stream()
                        .allMatch(each -> each.member().status().appliedIndex() > index));
        Set<String> keys = keysOf(cluster.up().getFirst().member().store());
        cluster.up().forEach(member -> keys.retainAll(keysOf(member.member().store())));
        return keys;
    }

    /// Recovers from a lost majority with the member that `ctl doctor` names, and returns its keys.
    static Set<String> recoverFromNewestLog(List<SimMember> members) {
        Comparator<LogPosition> byAge =
                Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);
        return keysOnDisk(members.stream()
                .max(Comparator.comparing(
                        each -> each.member().control().consensus().last(), byAge))
                .orElseThrow());
    }

    /// Returns the keys that `--force-new-cluster` would recover from the member's disk. Like that flag,
    /// it applies the whole journal to a copy of the store.
    static Set<String> keysOnDisk(SimMember member) {
        SimMember.DiskImage image = member.image();
        MemberOptions options = member.options();
        try (var replay = new LogReplay(image.store().open(), Features.stateMachines())) {
            options.bootstrap().initializeStore(replay.store());
            var applied = replay.store().applied();
            try (var journal = JournalSalvage.read(
                    image.files().mount(),
                    options.storage().journalDirectory(),
                    options.storage().journal(),
                    new LogPosition(applied.term(), applied.index()))) {
                for (long next = applied.index() + 1; journal.entry(next) instanceof LogEntry entry; next++) {
                    replay.apply(entry);
                    replay.publish();
                }
            }
            return keysOf(replay.store());
        } catch (IOException | JournalException e) {
            throw new AssertionError("the files of m" + member.id + " cannot be recovered", e);
        }
    }

    static Set<String> keysOf(StoreView store) {
        Set<String> keys = new TreeSet<>();
        store.rangeWithoutValues(KeyRange.prefix(Bytes.utf8("key-")))
                .pairs()
                .forEach(pair -> keys.add(pair.key().toString()));
        return keys;
    }
}
