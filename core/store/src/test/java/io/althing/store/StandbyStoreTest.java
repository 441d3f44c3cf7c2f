package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LostWrites;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.site.FollowedEntry;
import io.althing.store.site.ReceivedCopy;
import io.althing.store.watch.StoreWatcher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the store of a standby, with the entries of a primary that the test hands over.
class StandbyStoreTest {

    private static final long PRIMARY_ID = 7;
    private static final long STANDBY_ID = 8;
    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final Successor ASKED = new Successor(STANDBY_ID, 5, 0, List.of("http://b:2379"));

    private final MemoryDirectory directory = new MemoryDirectory();
    private final Store primary = Store.open(new MemoryDirectory().open());
    private Store standby = Store.open(directory.open());

    @BeforeEach
    void copyThePrimary() {
        apply(primary, put("a"));
        apply(primary, new Command.GrantLease(1, Duration.ofSeconds(9)));
        apply(standby, new SiteChange.Begin());
        Engine.Checkpoint checkpoint = primary.engine().checkpoint();
        Engine.CheckpointFile file = checkpoint.files().getFirst();
        var copy = new FullCopy(
                1, PRIMARY_ID, 2, primary.stateHash(), List.of(new FullCopy.File(file.name(), file.sizeBytes())));
        apply(standby, new SiteChange.BeginCopy(copy));
        for (int offset = 0; offset < file.sizeBytes(); offset += 50) {
            apply(standby, new SiteChange.CopyPart(1, offset, Bytes.wrap(checkpoint.read(file, offset, 50))));
        }
        EngineDirectory.Staging staging = directory.stage();
        ReceivedCopy.extract(standby.engine(), copy, staging);
        StandbyState following = StandbyState.NONE.following(
                PRIMARY_ID, primary.logState(), StandbyState.Progress.NONE, StandbyState.Need.ENTRIES);
        ReceivedCopy.adopt(staging.open(), standby.logState(), new byte[0], following);
        staging.promote();
        standby = Store.open(directory.open());
    }

    private static Command put(String key) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false);
    }

    private static boolean apply(Store store, Command command) {
        CommandResult result = store.apply(1, store.applied().index() + 1, NOW_MILLIS, List.of(command))
                .getFirst();
        store.publish();
        return !(result instanceof CommandResult.Failed);
    }

    /// Applies one command at the primary, and another in its place at the standby.
    private void replicate(Command command, Command received) {
        long afterIndex = primary.applied().index();
        apply(primary, command);
        var follow = new SiteChange.Follow(
                afterIndex,
                List.of(new SiteChange.Entry(1, 1, Bytes.EMPTY)),
                OptionalLong.of(primary.stateHash()),
                StandbyState.Progress.NONE);
        // A second delivery must have no effect.
        for (int i = 0; i < 2; i++) {
            apply(standby, follow);
            standby.standby()
                    .follow(
                            follow,
                            _ -> new FollowedEntry(
                                    EntryTime.of(NOW_MILLIS), List.of(received), ApplySupervisor.STRICT, null));
            standby.publish();
        }
    }

    private void replicate(Command command) {
        replicate(command, command);
    }

    @Test
    void alarmsOfThePrimaryDecideItsCommandsButAreNotTheStandbysOwn() {
        replicate(new Command.RaiseAlarm(new MemberAlarm(1, MemberAlarm.Kind.NO_SPACE)));
        standby = Store.open(directory.open());
        replicate(put("refused"));

        assertThat(standby.revision()).isEqualTo(primary.revision());
        assertThat(standby.alarms()).isEmpty();
        assertThat(standby.sites().standby().progress().checkedIndex())
                .isEqualTo(primary.applied().index());
    }

    @Test
    void durationsContinueAfterAPromotionFromTheLastEntryOfThePrimary() {
        long dayMillis = Duration.ofDays(1).toMillis();
        var ofPrimary = new EntryTime(NOW_MILLIS + 5_000, 0, 0, 1_000);
        long afterIndex = primary.applied().index();
        primary.apply(1, afterIndex + 1, ofPrimary, List.of(), ApplySupervisor.STRICT);
        var entries = List.of(new SiteChange.Entry(1, 1, Bytes.EMPTY));
        var follow = new SiteChange.Follow(
                afterIndex, entries, OptionalLong.of(primary.stateHash()), StandbyState.Progress.NONE);
        applyAtStandby(new EntryTime(NOW_MILLIS + dayMillis, 0, 0, 70_000), follow);
        standby = Store.open(directory.open());
        standby.standby().follow(follow, _ -> new FollowedEntry(ofPrimary, List.of(), ApplySupervisor.STRICT, null));
        standby.publish();
        assertThat(standby.sites().standby().mismatches()).isZero();

        applyAtStandby(
                new EntryTime(NOW_MILLIS + 2 * dayMillis, 0, 0, 70_000), new SiteChange.Promote(STANDBY_ID, 5, true));
        standby = Store.open(directory.open());
        applyAtStandby(new EntryTime(NOW_MILLIS + 3 * dayMillis, 0, 0, 20), put("b"));

        assertThat(standby.time().millis()).isEqualTo(NOW_MILLIS + 1_000 + 20);
    }

    private void applyAtStandby(EntryTime time, Command command) {
        standby.apply(1, standby.applied().index() + 1, time, List.of(command), ApplySupervisor.STRICT);
        standby.publish();
    }

    @Test
    void anotherStateThanThePrimarysIsNoticedAndStopsTheStandby() {
        replicate(put("b"), put("c"));
        replicate(put("d"));

        assertThat(standby.sites().standby().need()).isEqualTo(StandbyState.Need.REPAIR);
        assertThat(standby.sites().standby().mismatches()).isOne();
        assertThat(standby.revision()).isEqualTo(primary.revision() - 1);
    }

    @Test
    void writesThatWereProposedBeforeTheRoleChangedAreRefused() {
        apply(primary, new SiteChange.Retire(ASKED));

        assertThat(apply(primary, put("late"))).isFalse();
        assertThat(apply(primary, new Command.ExpireLeases(1, List.of(1L)))).isFalse();
        assertThat(apply(standby, put("early"))).isFalse();
    }

    @Test
    void aPrimaryWithDataDoesNotBecomeAStandby() {
        assertThat(apply(primary, new SiteChange.Begin())).isFalse();
        assertThat(apply(primary, new SiteChange.Rejoin())).isFalse();
    }

    @Test
    void aSwitchNeedsThePrimaryToHaveRetiredForThisStandbyAndThisAttempt() {
        assertThat(apply(standby, new SiteChange.Promote(STANDBY_ID, 5, false))).isFalse();
        replicate(new SiteChange.Retire(ASKED));

        assertThat(apply(primary, new SiteChange.Retire(new Successor(9, 6, 0, List.of()))))
                .isFalse();
        assertThat(apply(standby, new SiteChange.Promote(9, 5, false))).isFalse();
        assertThat(apply(standby, new SiteChange.Promote(STANDBY_ID, 6, false))).isFalse();
        assertThat(apply(standby, new SiteChange.Promote(STANDBY_ID, 5, false))).isTrue();
        assertThat(standby.revision()).isEqualTo(primary.revision());
        assertThat(standby.isRenewable(1)).isTrue();
    }

    @Test
    void aPromotionWithLossSendsWatchersAwayAndLetsLeasesRunOut() {
        // The client has seen a revision at the primary that the standby lacks.
        try (StoreWatcher watcher =
                standby.watches().open(KeyRange.single(Bytes.utf8("a")), 9, true, true, false, () -> {})) {
            apply(standby, new SiteChange.Promote(STANDBY_ID, 5, true));
            apply(standby, put("a"));

            assertThat(watcher.poll(1 << 20)).isInstanceOf(StoreWatcher.PollResult.Compacted.class);
        }
        standby = Store.open(directory.open());
        assertThat(standby.isRenewable(1)).isFalse();
        apply(standby, new Command.ExpireLeases(1, 1, List.of(1L)));
        assertThat(standby.lease(1)).isNull();
    }

    @Test
    void aLaterPromotionExceedsEarlierOnesThatItHasNotSeen() {
        LostWrites first = LostWrites.NONE.next(100, NOW_MILLIS);
        LostWrites second = first.next(first.revision() + 1_000, NOW_MILLIS + 5_000);
        LostWrites unaware = LostWrites.NONE.next(100, NOW_MILLIS + 10_000);

        assertThat(unaware.revision()).isGreaterThan(second.revision() + 1_000_000);
        assertThat(unaware.skip(40, 100)).isGreaterThan(second.skip(first.skip(40, 100) + 1, first.revision() + 1));
        assertThat(first.next(first.revision(), 0).revision())
                .as("with a wrong clock")
                .isGreaterThan(first.revision() + 1_000_000);
    }

    @Test
    void theCommandsKeepTheirBytes() {
        var copy = new FullCopy(1, 2, 3, 4, List.of(new FullCopy.File("f", 5)));
        var entries = List.of(new SiteChange.Entry(2, 1, Bytes.utf8("e")));
        List<Command> all = List.of(
                new SiteChange.Begin(),
                new SiteChange.Rejoin(),
                new SiteChange.Follow(1, entries, OptionalLong.of(3), new StandbyState.Progress(4, 5, 6, 7)),
                new SiteChange.BeginCopy(copy),
                new SiteChange.CopyPart(1, 2, Bytes.utf8("p")),
                new SiteChange.Problem("x"),
                new SiteChange.Report(new StandbyReport(1, List.of("u"), 2, -1, 3)),
                new SiteChange.Retire(new Successor(1, 2, 3, List.of("u"))),
                new SiteChange.Promote(1, 2, true),
                new SiteChange.PredecessorRetired());

        assertThat(all)
                .allMatch(each -> CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(each)))
                        .equals(each));
        assertThat(all.stream().map(each -> HexFormat.of().formatHex(CommandCodec.encode(each))))
                .containsExactly(
                        "46",
                        "47",
                        "4801010201016501000000000000000304050607",
                        "490000000000000001000000000000000203000000000000000401016605",
                        "4a0000000000000001020170",
                        "4b0178",
                        "4c000000000000000101017502ffffffffffffffff03",
                        "4d00000000000000010203010175",
                        "4e00000000000000010201",
                        "4f");
    }
}
