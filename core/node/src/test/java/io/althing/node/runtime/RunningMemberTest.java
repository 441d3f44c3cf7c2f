package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.Journal;
import io.althing.journal.JournalOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.Outcome;
import io.althing.node.environment.PeerMessage;
import io.althing.node.recovery.StartupRecovery;
import io.althing.node.runtime.VirtualCluster.Pending;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class RunningMemberTest {
    @TempDir
    Path root;

    @Test
    void singleMemberServesAtOnce() {
        VirtualCluster cluster = new VirtualCluster(root, 1, 1, 1000);
        MemberId only = cluster.awaitLeader();
        assertThat(cluster.put(only, "a", "1")).isInstanceOf(Outcome.Answered.class);
        assertThat(cluster.get(only, "a")).isEqualTo("1");
        assertThat(cluster.virtualEnvironment.nowNanos()).isLessThan(VirtualCluster.SECOND / 2);
    }

    @Test
    void everyMemberTakesWritesAndServesLinearizableReads() {
        VirtualCluster cluster = new VirtualCluster(root, 2, 3, 1000);
        cluster.awaitLeader();
        for (int i = 1; i <= 3; i++) {
            MemberId writer = new MemberId(i);
            MemberId reader = new MemberId(i % 3 + 1);
            assertThat(cluster.put(writer, "k", "v" + i)).isInstanceOf(Outcome.Answered.class);
            assertThat(cluster.get(reader, "k")).isEqualTo("v" + i);
        }
        assertThat(cluster.members())
                .allSatisfy(member -> assertThat(member.members()).hasSize(3));
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5, 6, 7})
    void nothingAcknowledgedIsLostWhenLeadersCrash(long seed) {
        VirtualCluster cluster = new VirtualCluster(root, seed, 3, 20);
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            MemberId leader = cluster.awaitLeader();
            MemberId at = cluster.follower(leader);
            List<Pending<CommandResult>> pending = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                pending.add(cluster.putLater(at, "k" + round + "-" + i, "v" + i, 0));
            }
            cluster.virtualEnvironment.run(round * 700_000L, () -> false);
            cluster.crash(leader);
            for (int i = 0; i < 50; i++) {
                assertThat(cluster.await(pending.get(i))).isInstanceOf(Outcome.Answered.class);
                acknowledged.add("k" + round + "-" + i);
            }
            cluster.start(leader);
        }
        cluster.awaitLeader();
        for (String key : acknowledged) {
            assertThat(cluster.get(new MemberId(2), key)).as(key).isEqualTo("v" + key.substring(key.indexOf('-') + 1));
        }
        assertConverged(cluster);
    }

    @Test
    void aWriteInFlightWhenTheLeaderCrashesTakesEffectExactlyOnce() {
        for (long seed = 10; seed < 20; seed++) {
            VirtualCluster cluster = new VirtualCluster(root.resolve("s" + seed), seed, 3, 1000);
            MemberId leader = cluster.awaitLeader();
            MemberId at = cluster.follower(leader);
            cluster.put(at, "k", "0");
            long before = cluster.member(at).status().revision();
            List<Pending<CommandResult>> pending = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                pending.add(cluster.putLater(at, "k", "v" + i, 0));
                cluster.virtualEnvironment.run(100_000, () -> false);
            }
            cluster.crash(leader);
            for (Pending<CommandResult> one : pending) {
                assertThat(cluster.await(one)).as("seed %d", seed).isInstanceOf(Outcome.Answered.class);
            }
            assertThat(cluster.member(at).status().revision())
                    .as("seed %d", seed)
                    .isEqualTo(before + 20);
        }
    }

    @Test
    void writesResumeWithinThreeElectionTimeoutsAfterTheLeaderCrashes() {
        for (long seed = 100; seed < 110; seed++) {
            VirtualCluster cluster = new VirtualCluster(root.resolve("s" + seed), seed, 3, 1000);
            MemberId leader = cluster.awaitLeader();
            MemberId at = cluster.follower(leader);
            cluster.put(at, "k", "before");
            long crashNanos = cluster.virtualEnvironment.nowNanos();
            cluster.crash(leader);
            assertThat(cluster.put(at, "k", "after")).as("seed %d", seed).isInstanceOf(Outcome.Answered.class);
            assertThat(Duration.ofNanos(cluster.virtualEnvironment.nowNanos() - crashNanos))
                    .as("seed %d", seed)
                    .isLessThan(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        }
    }

    @Test
    void writesForwardedAfterARestartAreNotTakenForRepetitions() {
        VirtualCluster cluster = new VirtualCluster(root, 25, 3, 1000);
        MemberId at = cluster.follower(cluster.awaitLeader());
        for (int restart = 0; restart < 3; restart++) {
            for (int i = 0; i < 10; i++) {
                assertThat(cluster.put(at, "k" + restart, "v" + i)).isInstanceOf(Outcome.Answered.class);
            }
            cluster.crash(at);
            cluster.start(at);
        }
        assertThat(cluster.get(at, "k2")).isEqualTo("v9");
    }

    @Test
    void anIsolatedLeaderServesNoStaleRead() {
        VirtualCluster cluster = new VirtualCluster(root, 30, 3, 1000);
        MemberId old = cluster.awaitLeader();
        cluster.put(old, "k", "old");
        cluster.virtualEnvironment.isolate(old, true);
        Pending<CommandResult> write = cluster.putLater(cluster.follower(old), "k", "new", 0);
        Pending<StoreView> read = new Pending<>();
        cluster.member(old).awaitLinearizable(read::set);
        assertThat(cluster.await(write)).isInstanceOf(Outcome.Answered.class);
        assertThat(cluster.await(read)).isInstanceOf(Outcome.Unavailable.class);
        cluster.virtualEnvironment.isolate(old, false);
        assertThat(cluster.get(old, "k")).isEqualTo("new");
    }

    @Test
    void aMemberFarBehindCatchesUpBySnapshotDuringWrites() {
        VirtualCluster cluster = new VirtualCluster(root, 40, 3, 20);
        MemberId leader = cluster.awaitLeader();
        MemberId behind = cluster.follower(leader);
        cluster.put(leader, "first", "1");
        cluster.crash(behind);
        for (int i = 0; i < 200; i++) {
            cluster.put(leader, "k" + i, "v" + i);
        }
        cluster.start(behind);
        for (int i = 0; i < 50; i++) {
            cluster.put(leader, "more" + i, "v" + i);
        }
        assertThat(cluster.get(behind, "k150")).isEqualTo("v150");
        assertConverged(cluster);
    }

    /// etcd's issue 14571: a member that checked permissions from before its snapshot applied other
    /// changes than the rest.
    @Test
    void usersAndPermissionsArriveWithASnapshot() {
        VirtualCluster cluster = new VirtualCluster(root, 47, 3, 20);
        MemberId leader = cluster.awaitLeader();
        MemberId behind = cluster.follower(leader);
        cluster.crash(behind);
        for (AuthChange step : new AuthChange[] {
            new AuthChange.AddUser("root", "hash"),
            new AuthChange.AddRole("root"),
            new AuthChange.GrantRole("root", "root"),
            new AuthChange.AddUser("ann", "hash"),
            new AuthChange.AddRole("r"),
            new AuthChange.GrantRole("ann", "r"),
            new AuthChange.GrantPermission(
                    "r", new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.single(Bytes.utf8("mine")))),
            new AuthChange.Enable(Bytes.EMPTY)
        }) {
            assertThat(write(cluster, leader, step)).isNotInstanceOf(CommandResult.Failed.class);
        }
        for (int i = 0; i < 200; i++) {
            write(cluster, leader, putAs("root", "k" + i));
        }
        cluster.start(behind);
        assertConverged(cluster);
        assertThat(write(cluster, behind, putAs("ann", "mine"))).isInstanceOf(CommandResult.Put.class);
        assertThat(write(cluster, behind, putAs("ann", "k1"))).isInstanceOf(CommandResult.Failed.class);
        assertThat(write(cluster, behind, putAs("eve", "mine"))).isInstanceOf(CommandResult.Failed.class);
        assertConverged(cluster);
    }

    @Test
    void withoutSpaceLeasesAreStillRenewed() {
        VirtualCluster cluster = new VirtualCluster(root, 48, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        write(cluster, leader, Command.GrantLease.ofSeconds(9, 5));
        write(cluster, leader, new Command.RaiseAlarm(new MemberAlarm(leader.value(), MemberAlarm.Kind.NO_SPACE)));
        assertThat(cluster.put(leader, "k", "v"))
                .isInstanceOfSatisfying(
                        Outcome.Answered.class,
                        answered -> assertThat(answered.value()).isInstanceOf(CommandResult.Failed.class));
        Pending<Long> renewed = new Pending<>();
        cluster.member(cluster.follower(leader)).keepAlive(9, renewed::set);
        assertThat(cluster.await(renewed)).isEqualTo(new Outcome.Answered<>(5L));
    }

    @Test
    void aLateReplyFromBeforeARestartDoesNotConfirmAnotherRenewal() {
        VirtualCluster cluster = new VirtualCluster(root, 49, 3, 1000);
        VirtualEnvironment environment = cluster.virtualEnvironment;
        MemberId leader = cluster.awaitLeader();
        MemberId follower = cluster.follower(leader);
        write(cluster, leader, Command.GrantLease.ofSeconds(9, 5));
        List<PeerMessage> replies = new ArrayList<>();
        environment.observer = message -> {
            if (message instanceof PeerMessage.KeepAliveReply) {
                replies.add(message);
            }
        };
        cluster.member(follower).keepAlive(9, _ -> {});
        environment.run(VirtualCluster.SECOND, () -> !replies.isEmpty());
        cluster.crash(follower);
        cluster.start(follower);
        cluster.put(follower, "k", "v");

        environment.isolate(follower, true);
        Pending<Long> ofAbsentLease = new Pending<>();
        cluster.member(follower).keepAlive(10, ofAbsentLease::set);
        environment.run(VirtualCluster.SECOND / 100, () -> false);
        environment.deliver(leader, follower, replies.getFirst());

        assertThat(cluster.await(ofAbsentLease)).isInstanceOf(Outcome.Unavailable.class);
    }

    private static Command putAs(String user, String key) {
        return new Command.Authenticated(
                user, new Command.Put(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false));
    }

    private static CommandResult write(VirtualCluster cluster, MemberId at, Command command) {
        Pending<CommandResult> pending = new Pending<>();
        cluster.member(at).write(command, pending::set);
        return switch (cluster.await(pending)) {
            case Outcome.Answered<CommandResult>(var commandResult) -> commandResult;
            case Outcome.Unavailable<CommandResult> unavailable -> throw new AssertionError(unavailable.toString());
        };
    }

    @Test
    void aMemberServesReadsAfterASnapshotWithoutFurtherWrites() {
        VirtualCluster cluster = new VirtualCluster(root, 45, 3, 20);
        MemberId leader = cluster.awaitLeader();
        MemberId behind = cluster.follower(leader);
        cluster.crash(behind);
        for (int i = 0; i < 200; i++) {
            cluster.put(leader, "k" + i, "v" + i);
        }
        cluster.start(behind);
        assertConverged(cluster);
        assertThat(cluster.get(behind, "k150")).isEqualTo("v150");
    }

    @Test
    void leasesAreRenewedThroughFollowersAndExpireWithoutRenewal() {
        VirtualCluster cluster = new VirtualCluster(root, 50, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId at = cluster.follower(leader);
        Pending<CommandResult> grant = new Pending<>();
        cluster.member(at).write(Command.GrantLease.ofSeconds(9, 5), grant::set);
        cluster.await(grant);
        cluster.await(cluster.putLater(at, "leased", "v", 9));
        for (int i = 0; i < 5; i++) {
            cluster.virtualEnvironment.run(3 * VirtualCluster.SECOND, () -> false);
            Pending<Long> renewed = new Pending<>();
            cluster.member(at).keepAlive(9, renewed::set);
            assertThat(cluster.await(renewed)).isEqualTo(new Outcome.Answered<>(5L));
        }
        assertThat(cluster.get(at, "leased")).isEqualTo("v");
        cluster.virtualEnvironment.run(7 * VirtualCluster.SECOND, () -> false);
        assertThat(cluster.get(at, "leased")).isNull();
        Pending<Long> expired = new Pending<>();
        cluster.member(at).keepAlive(9, expired::set);
        assertThat(cluster.await(expired)).isEqualTo(new Outcome.Answered<>(0L));
    }

    @Test
    void aWriteDoesNotWaitForAllExpiringLeases() {
        VirtualCluster cluster = new VirtualCluster(root, 51, 3, 100_000);
        MemberId leader = cluster.awaitLeader();
        int many = 5_000;
        for (int i = 1; i < many; i++) {
            cluster.member(leader).write(Command.GrantLease.ofSeconds(i, 5), _ -> {});
        }
        write(cluster, leader, Command.GrantLease.ofSeconds(many, 5));
        Store store = cluster.member(leader).store();
        assertThat(cluster.virtualEnvironment.run(10 * VirtualCluster.SECOND, () -> store.leaseCount() < many))
                .isTrue();
        cluster.put(leader, "k", "v");
        assertThat(store.leaseCount()).isPositive();
        assertThat(cluster.virtualEnvironment.run(VirtualCluster.SECOND, () -> store.leaseCount() == 0))
                .isTrue();
    }

    @Test
    void aLeaseEndsWithinMillisecondsAfterItsTime() {
        VirtualCluster cluster = new VirtualCluster(root, 65, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        Store store = cluster.member(leader).store();
        // The first leases of a leader last longer.
        cluster.virtualEnvironment.run(2 * VirtualCluster.SECOND, () -> false);
        write(cluster, leader, Command.GrantLease.ofSeconds(1, 600));
        for (long i = 2; i < 32; i++) {
            write(cluster, leader, Command.GrantLease.ofSeconds(i, 2));
            long endNanos = cluster.virtualEnvironment.nowNanos() + 2 * VirtualCluster.SECOND;
            long id = i;
            assertThat(cluster.virtualEnvironment.run(3 * VirtualCluster.SECOND, () -> store.lease(id) == null))
                    .isTrue();
            assertThat(cluster.virtualEnvironment.nowNanos() - endNanos)
                    .as("nanoseconds after its time")
                    .isLessThan(30_000_000);
            cluster.virtualEnvironment.run(17_000_000 * i, () -> false);
        }
    }

    @Test
    void aLeaseOutlivesItsLeader() {
        VirtualCluster cluster = new VirtualCluster(root, 60, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId at = cluster.follower(leader);
        Pending<CommandResult> grant = new Pending<>();
        cluster.member(at).write(Command.GrantLease.ofSeconds(9, 4), grant::set);
        cluster.await(grant);
        cluster.await(cluster.putLater(at, "leased", "v", 9));
        cluster.virtualEnvironment.run(3 * VirtualCluster.SECOND, () -> false);
        cluster.crash(leader);
        cluster.awaitLeader();
        cluster.virtualEnvironment.run(2 * VirtualCluster.SECOND, () -> false);
        assertThat(cluster.get(at, "leased")).isEqualTo("v");
        cluster.virtualEnvironment.run(8 * VirtualCluster.SECOND, () -> false);
        assertThat(cluster.get(at, "leased")).isNull();
    }

    private static void assertConverged(VirtualCluster cluster) {
        boolean isEqual = cluster.virtualEnvironment.run(
                20 * VirtualCluster.SECOND,
                () -> cluster.members().stream()
                                .map(member -> member.status().appliedIndex() + "/"
                                        + member.status().stateHash())
                                .distinct()
                                .count()
                        == 1);
        assertThat(isEqual).as("equal state hashes on all members").isTrue();
    }

    @Test
    void aStartKeepsOnlyTheEndOfALongJournalInMemoryAndAppliesAllOfIt() throws Exception {
        VirtualCluster cluster = new VirtualCluster(root, 9, 1, 1000);
        MemberId only = cluster.awaitLeader();
        String value = "x".repeat(1_000_000);
        for (int i = 0; i < 24; i++) {
            cluster.put(only, "k" + i, value);
        }
        long revision = cluster.member(only).store().revision();
        cluster.crash(only);

        Path home = root.resolve("m" + only);
        var identity = MemberStartup.storedIdentity(home).orElseThrow().identity();
        try (var journal = Journal.open(
                        new LocalDisk(), home.resolve("journal"), identity, new JournalOptions(1 << 20, 16 << 20));
                var store = Store.open(new MemoryDirectory().open())) {
            cluster.initialize(store);
            assertThat(StartupRecovery.recovered(journal, store, 0).window()).hasSizeLessThan(20);
        }
        cluster.start(only);
        cluster.awaitLeader();

        assertThat(cluster.get(only, "k0")).isEqualTo(value);
        assertThat(cluster.member(only).store().revision()).isEqualTo(revision);
    }
}
