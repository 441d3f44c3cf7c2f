package io.althing.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.ClockStatus;
import io.althing.node.environment.PeerMessage.ClockQuery;
import io.althing.node.environment.PeerMessage.ClockReport;
import io.althing.node.request.ClusterClock.LoggedTime;
import io.althing.raft.membership.MemberId;
import io.althing.store.module.EntryTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long START = 1_700_000_000_000L;
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long DAY = 24 * 60 * MINUTE;
    private static final long HOLD = ClusterClock.HOLD_MILLIS_MAX;

    private final List<Machine> machines = new ArrayList<>();
    private long passedMillis;

    private int leader;
    private long term = 1;
    private LoggedTime last = new LoggedTime(0, EntryTime.of(0));

    private final class Machine {
        final MemberId id = new MemberId(machines.size() + 1);
        long errorMillis;
        boolean isUp = true;
        ClusterClock clock = create(0);

        ClusterClock create(long lastMillis) {
            return new ClusterClock(
                    id,
                    () -> now() + errorMillis,
                    () -> passedMillis * 1_000_000,
                    new LoggedTime(
                            last.term(), lastMillis == last.time().millis() ? last.time() : EntryTime.of(lastMillis)));
        }

        void start(long lastMillis) {
            clock = create(lastMillis);
            clock.voters(machines.stream().map(each -> each.id).collect(Collectors.toSet()));
        }
    }

    private long now() {
        return START + passedMillis;
    }

    /// Starts a machine for each error of a clock; the first one leads.
    private void start(long lastMillis, long... errorsMillis) {
        for (long errorMillis : errorsMillis) {
            machines.add(new Machine());
            machines.getLast().errorMillis = errorMillis;
        }
        machines.forEach(each -> each.start(lastMillis));
        exchange();
        elect(0);
    }

    private void elect(int next) {
        leader = next;
        machines.forEach(each -> each.clock.follows());
        machines.get(next).clock.leads(++term, last.term() == 0 ? null : last);
    }

    private void exchange() {
        for (Machine from : machines) {
            for (Machine to : machines) {
                if (!from.equals(to) && from.isUp) {
                    to.clock.reported(from.id, report(from));
                }
            }
        }
    }

    /// Returns the answer to a query that is sent now.
    private ClockReport report(Machine from) {
        return from.clock.report(new ClockQuery(0, passedMillis * 1_000_000));
    }

    private void pass(long millis) {
        for (long end = passedMillis + millis; passedMillis < end; ) {
            passedMillis += SECOND;
            exchange();
            stamp();
        }
    }

    private void setAll(long errorMillis) {
        machines.forEach(each -> each.errorMillis = errorMillis);
        exchange();
        stamp();
    }

    private EntryTime stamp() {
        byte[] entry =
                machines.get(leader).clock.stamp(CommandBatch.encode(1, 2, 3, List.of()), EntryTime.NOT_MEASURED);
        EntryTime time = CommandBatch.decode(entry).time();
        last = new LoggedTime(term, time);
        machines.forEach(each -> each.clock.applied(last));
        return time;
    }

    private ClockStatus status(int machine) {
        return machines.get(machine).clock.status();
    }

    private void assertTimeIsTrue() {
        assertThat(stamp()).isEqualTo(EntryTime.of(now()));
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "0, -4", "1, 4", "1, -4"})
    void oneClockThatJumpsChangesNothingAlsoWhenItsMemberIsElected(int wrong, int days) {
        start(0, 0, 0, 0);
        pass(SECOND);
        machines.get(wrong).errorMillis = days * DAY;
        assertTimeIsTrue();
        elect(1);
        assertTimeIsTrue();
        pass(2 * HOLD);

        assertTimeIsTrue();
        assertThat(status(wrong)).isEqualTo(new ClockStatus(now(), 0, 0, days * DAY));
        assertThat(status(2)).isEqualTo(new ClockStatus(now(), 0, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "0, -4", "1699999990000, 4", "1699999990000, -4"})
    void aWrongClockOfTheFirstLeaderIsIgnored(long lastMillis, int days) {
        start(lastMillis, days * DAY, 0, 0);

        assertTimeIsTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, -4})
    void twoClocksThatDisagreeCorrectNothing(int days) {
        start(0, 0, 0);
        machines.getFirst().errorMillis = days * DAY;
        pass(2 * HOLD);

        assertTimeIsTrue();
        assertThat(status(0).ownErrorMillis()).isEqualTo(days * DAY);
        assertThat(status(1).ownErrorMillis()).isZero();
    }

    @Test
    void twoClocksStartWithTheEarlierTime() {
        start(0, 4 * DAY, 0);

        assertTimeIsTrue();
    }

    @Test
    void oneWrongClockAndOneStoppedMemberChangeNothing() {
        start(0, 0, 0, 0);
        machines.getLast().isUp = false;
        machines.getFirst().errorMillis = 4 * DAY;
        pass(2 * HOLD);

        assertTimeIsTrue();
    }

    @Test
    void aRestartedMemberTakesTheTimeFromTheOthersBeforeItLeads() {
        start(0, 0, 0, 0);
        pass(2 * HOLD);
        machines.get(1).errorMillis = 4 * DAY;
        machines.get(1).start(START);
        exchange();
        elect(1);

        assertTimeIsTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aJumpOfAllClocksThatEndsInTimeLeavesNoTrace(int members) {
        start(0, new long[members]);
        setAll(4 * DAY);
        pass(HOLD - SECOND);
        assertThat(stamp().millis()).isEqualTo(now());
        assertThat(status(0)).isEqualTo(new ClockStatus(now(), 4 * DAY, SECOND, 0));

        setAll(0);
        pass(HOLD);
        assertTimeIsTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aJumpThatLastsIsTakenAndDelaysThatBeganMeanwhileKeepTheirLength(int members) {
        start(0, new long[members]);
        setAll(4 * DAY);
        pass(MINUTE);
        long shortEnd = stamp().after(MINUTE);
        long longEnd = stamp().after(30 * MINUTE);
        assertThat(stamp().calendarMillis()).isEqualTo(now() + 4 * DAY);

        pass(MINUTE);
        assertThat(stamp().millis()).isEqualTo(shortEnd);
        pass(29 * MINUTE);
        assertThat(stamp()).isEqualTo(EntryTime.of(longEnd)).isEqualTo(EntryTime.of(now() + 4 * DAY));
    }

    @Test
    void aNewLeaderDoesNotTakeAJumpBeforeTheAnnouncedTime() {
        start(0, 0, 0, 0);
        setAll(4 * DAY);
        pass(HOLD / 2);
        long announced = stamp().stepAtMillis();
        elect(1);

        assertThat(stamp().stepAtMillis()).isGreaterThanOrEqualTo(announced);
        assertThat(stamp().millis()).isEqualTo(now());
    }

    @Test
    void aRestartedFollowerKnowsWhenTheLeaderTakesAJump() {
        start(0, 0, 0, 0);
        setAll(4 * DAY);
        pass(HOLD / 2);
        machines.get(1).start(now());
        pass(SECOND);

        assertThat(status(1)).isEqualTo(status(0));
    }

    @Test
    void anOperatorAcceptsOnlyTheJumpThatWasShown() {
        start(0, 0);
        setAll(4 * DAY);
        machines.getFirst().clock.accept(DAY);
        assertThat(stamp().millis()).isEqualTo(now());

        machines.getFirst().clock.accept(4 * DAY);
        assertThat(stamp()).isEqualTo(EntryTime.of(now() + 4 * DAY));
    }

    @Test
    void afterAShortStopOfAllMembersTheTimeIsThatOfTheClocks() {
        start(START - HOLD, 0, 0, 0);

        assertTimeIsTrue();
    }

    @Test
    void aLongStopOfAllMembersIsHeldBackLikeAJump() {
        start(START - 30 * DAY, 0, 0, 0);
        assertThat(stamp()).isEqualTo(new EntryTime(START - 30 * DAY, START - 30 * DAY + HOLD, 30 * DAY));

        pass(HOLD);
        assertTimeIsTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 499, 800, 12_000, DAY})
    void aLateReportDoesNotSetTheTimeBack(long delayMillis) {
        start(0, 0, 0, 0);
        pass(SECOND);
        List<ClockReport> late = machines.stream().map(this::report).toList();
        passedMillis += delayMillis;
        machines.get(1).clock.reported(machines.get(0).id, late.get(0));
        machines.get(1).clock.reported(machines.get(2).id, late.get(2));
        elect(1);
        assertTimeIsTrue();
        passedMillis += SECOND;
        assertTimeIsTrue();
    }

    @Test
    void aLeaderThatWasPausedStillAnnouncesTheStepAndWaitsForReportsBeforeItTakesIt() {
        start(0, 0, 0, 0);
        setAll(4 * DAY);
        passedMillis += 2 * HOLD;
        assertThat(stamp()).isEqualTo(new EntryTime(now(), now() + HOLD, 4 * DAY));
    }

    /// The first leader takes a step of a minute. The second leader has missed it, and holds the jump again.
    private long deadlineOfALeaderThatHasMissedAStep() {
        start(0, 0, 0, 0);
        setAll(MINUTE);
        machines.getFirst().clock.accept(MINUTE);
        elect(1);
        passedMillis += SECOND;
        return stamp().after(10 * SECOND);
    }

    @Test
    void aNewLeaderContinuesTheTimeOfTheLatestTermThatAVoterKnows() {
        long deadline = deadlineOfALeaderThatHasMissedAStep();
        machines.get(2).clock.reported(machines.get(1).id, report(machines.get(1)));
        machines.get(0).clock.reported(machines.get(2).id, report(machines.get(2)));
        assertThat(status(0).clusterMillis()).isEqualTo(deadline - 10 * SECOND);
    }

    @Test
    void aNewLeaderThatKnowsALaterTermOnlyFromItsLogDoesNotJumpAhead() {
        long deadline = deadlineOfALeaderThatHasMissedAStep();
        passedMillis += SECOND;
        elect(0);
        assertThat(stamp().millis()).isEqualTo(deadline - 9 * SECOND);
        assertThat(stamp().stepMillis()).isEqualTo(MINUTE);
    }

    @Test
    void theReportOfADeposedLeaderIsIgnored() {
        deadlineOfALeaderThatHasMissedAStep();
        machines.get(2).clock.reported(machines.get(1).id, report(machines.get(1)));
        var deposed = new ClockReport(
                new ClockQuery(0, passedMillis * 1_000_000), term - 1, true, now() + MINUTE, now() + MINUTE, 0);
        machines.get(2).clock.reported(machines.get(0).id, deposed);
        assertThat(status(2).clusterMillis()).isEqualTo(now());
    }

    @Test
    void aRestartOfAllMembersDoesNotTakeAStepThatIsAnnouncedForLater() {
        start(0, 0, 0, 0);
        setAll(MINUTE);
        long deadline = stamp().after(10 * SECOND);
        passedMillis += 3 * SECOND;
        machines.forEach(each -> each.start(last.time().millis()));
        exchange();
        elect(1);
        assertThat(stamp().millis()).isEqualTo(deadline - 7 * SECOND);
    }

    @Test
    void aTimeThatIsDaysAheadKeepsItsSpeedAndConvertsTheTimesOfClients() {
        start(START + 4 * DAY, 0, 0, 0);
        long due = status(1).toClusterMillis(now() + 30 * MINUTE, now());
        assertThat(status(1).behindMillis()).isEqualTo(-4 * DAY);
        assertThat(status(1).toClusterMillis(now() + 30 * MINUTE, 0)).isEqualTo(due);

        pass(30 * MINUTE);
        assertThat(due - stamp().millis()).isEqualTo(30 * MINUTE / 100);
    }

    @Test
    void theTimesOfClientsAreConvertedOnlyIfTheirClocksHaveJumpedToo() {
        var held = new ClockStatus(START, 4 * DAY, HOLD, 0);
        long jumped = START + 4 * DAY;

        assertThat(held.toClusterMillis(jumped + MINUTE, jumped)).isEqualTo(START + MINUTE);
        assertThat(held.toClusterMillis(jumped + 2 * HOLD, jumped)).isEqualTo(jumped + 2 * HOLD);
        assertThat(held.toClusterMillis(jumped + MINUTE, START)).isEqualTo(jumped + MINUTE);
        assertThat(held.toClusterMillis(jumped + MINUTE, 0)).isEqualTo(jumped + MINUTE);
        assertThat(held.toClusterMillis(0, jumped)).isZero();

        var ahead = new ClockStatus(START, -4 * DAY, 0, 0);
        assertThat(ahead.toClusterMillis(START + MINUTE, START)).isEqualTo(START + MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"800, 10", "-800, -125"})
    void aSmallDifferenceIsCorrectedGradually(long errorMillis, long millisPerSecond) {
        start(0, 0);
        setAll(errorMillis);
        pass(SECOND);
        assertThat(stamp().millis()).isEqualTo(now() + millisPerSecond);

        pass(80 * SECOND);
        assertThat(stamp().millis()).isEqualTo(now() + errorMillis);
    }
}
