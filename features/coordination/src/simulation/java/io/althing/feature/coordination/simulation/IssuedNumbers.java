package io.althing.feature.coordination.simulation;

import io.althing.node.Member;
import io.althing.node.StandbyControl;
import io.althing.store.cluster.LostWrites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records the numbers and the locks that clients have got from any site, and checks them.
final class IssuedNumbers {

    /// The kinds of number. Each kind must be unique, and must grow from one primary to the next.
    enum Kind {
        REVISION,
        FENCING_TOKEN,
        SEQUENCE_NUMBER
    }

    /// Clocks of one cluster differ by less than this.
    private static final long CLOCK_ERROR_MILLIS = 1_000;

    /// @param generation the generation of the primary that issued the number
    /// @param millis that primary's time when it answered
    /// @param lost that primary's last promotion with loss
    private record Issued(long generation, long millis, LostWrites lost) {}

    /// A time during which a client was sure to hold the lock.
    ///
    /// @param lostRevision identifies the last promotion that may have lost writes
    private record Hold(long lostRevision, long fromNanos, long toNanos) {}

    private record Promotion(long generation, StandbyControl.Promoted promoted) {}

    private final Map<Kind, TreeMap<Long, Issued>> issued = new TreeMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final List<Promotion> promotions = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /// Only clusters whose last promotion with loss has reached this revision are checked.
    private long lostRevisionMin;

    /// The time until which a standby was complete before the first write that is checked.
    private long earlierCompleteMillis;

    /// Call this when a primary goes back in time, and so repeats its own numbers and locks. The
    /// checks begin again with the next promotion with loss.
    ///
    /// @param completeMillis the latest time until which a standby is complete now
    void forgetUntilPromotion(long completeMillis) {
        check();
        earlierCompleteMillis = Math.max(earlierCompleteMillis, completeMillis);
        issued.clear();
        holds.clear();
        promotions.clear();
        lostRevisionMin = Long.MAX_VALUE;
    }

    void issued(Kind kind, long number, Member by) {
        if (by.store().sites().own().lostWrites().revision() < lostRevisionMin) {
            return;
        }
        var now = new Issued(
                by.store().sites().own().generation(),
                by.clusterClock().millis(),
                by.store().sites().own().lostWrites());
        if (issued.computeIfAbsent(kind, _ -> new TreeMap<>()).put(number, now) != null) {
            violations.add(kind + " " + number + " was issued twice");
        }
    }

    void held(long lostRevision, long fromNanos, long toNanos) {
        if (fromNanos < toNanos && lostRevision >= lostRevisionMin) {
            holds.add(new Hold(lostRevision, fromNanos, toNanos));
        }
    }

    void promoted(long generation, StandbyControl.Promoted promoted) {
        promotions.add(new Promotion(generation, promoted));
        if (lostRevisionMin == Long.MAX_VALUE && !promoted.hasLostNothing()) {
            lostRevisionMin = promoted.revision();
        }
    }

    long count() {
        return issued.values().stream().mapToLong(Map::size).sum();
    }

    long promotions(boolean hasLostNothing) {
        return promotions.stream()
                .filter(each -> each.promoted.hasLostNothing() == hasLostNothing)
                .count();
    }

    /// @throws AssertionError for the first violation
    void check() {
        issued.forEach(this::checkOrder);
        promotions.forEach(this::checkLoss);
        holds.sort(Comparator.comparingLong(Hold::lostRevision).thenComparingLong(Hold::fromNanos));
        for (int i = 1; i < holds.size(); i++) {
            Hold before = holds.get(i - 1);
            if (before.lostRevision == holds.get(i).lostRevision && holds.get(i).fromNanos < before.toNanos) {
                violations.add("two clients held the lock at once, although no write was lost: " + before + ", "
                        + holds.get(i));
            }
        }
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.getFirst());
        }
    }

    private void checkOrder(Kind kind, TreeMap<Long, Issued> numbers) {
        var latest = new Issued(0, 0, LostWrites.NONE);
        for (var each : numbers.entrySet()) {
            if (each.getValue().generation >= latest.generation) {
                latest = each.getValue();
            } else if (!isBlindWithWrongClock(each.getValue().lost, latest.lost)) {
                violations.add(kind + " went back: an earlier primary issued " + each.getKey()
                        + ", and a later one a lower number");
                return;
            }
        }
    }

    /// Returns whether a promotion had no data from after an earlier one, and a clock that showed an
    /// earlier time. Nothing orders these two, which is why docs/operate/standby.md demands right clocks.
    private boolean isBlindWithWrongClock(LostWrites earlier, LostWrites later) {
        return later.timeMillis() < earlier.timeMillis()
                && promotions.stream()
                        .map(Promotion::promoted)
                        .anyMatch(each ->
                                each.revision() == later.revision() && each.lastRevision() < earlier.revision());
    }

    /// Checks that a promotion has lost no more than it has said.
    private void checkLoss(Promotion promotion) {
        StandbyControl.Promoted said = promotion.promoted;
        // A standby with data from before the fault names a time of the destroyed cluster. The checked writes came
        // after the fault, even if the clocks of the new machines show an earlier time.
        long millisMin = said.lastRevision() < lostRevisionMin ? earlierCompleteMillis : 0;
        issued.getOrDefault(Kind.REVISION, new TreeMap<>())
                .tailMap(said.lastRevision(), false)
                .forEach((revision, write) -> {
                    boolean isPromised = said.hasLostNothing()
                            || Math.max(write.millis, millisMin) < said.completeMillis() - CLOCK_ERROR_MILLIS;
                    if (write.generation < promotion.generation && isPromised) {
                        violations.add("the write of revision " + revision + " is lost, against the answer " + said);
                    }
                });
    }
}
