package io.althing.testkit;

import io.althing.raft.membership.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/// Records the injected faults of all links between members. After each change, the complete state
/// is applied to all running members. Faults therefore also apply to members that start later, and
/// a link works again only after all its faults are removed.
final class LinkFaults {
    /// One direction of a link between two members.
    private record Direction(int from, int to) {}

    /// Members that are cut off from all others.
    private final Set<Integer> alone = new TreeSet<>();

    private final Set<Direction> broken = new HashSet<>();
    private final Set<Direction> lossy = new HashSet<>();
    private final Map<Direction, Duration> slow = new HashMap<>();
    private final int members;

    LinkFaults(int members) {
        this.members = members;
    }

    private Direction direction(int from, int to) {
        if (from == to) {
            throw new IllegalArgumentException("a link has two ends, not member " + from + " twice");
        }
        return new Direction(Objects.checkIndex(from, members), Objects.checkIndex(to, members));
    }

    void cutOff(int member) {
        alone.add(member);
    }

    void heal(int member) {
        alone.remove(member);
    }

    boolean isAlone(int member) {
        return alone.contains(member);
    }

    void cut(int one, int other) {
        broken.add(direction(one, other));
        broken.add(direction(other, one));
    }

    void lose(int from, int to) {
        lossy.add(direction(from, to));
    }

    void slow(int one, int other, Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the delay must not be negative: " + delay);
        }
        slow.put(direction(one, other), delay);
        slow.put(direction(other, one), delay);
    }

    void heal(int one, int other) {
        for (Direction direction : List.of(direction(one, other), direction(other, one))) {
            broken.remove(direction);
            lossy.remove(direction);
            slow.remove(direction);
        }
    }

    /// Applies the recorded faults to the networks of all running members.
    ///
    /// @param running the fault injector of each running member, by member number
    void apply(Map<Integer, MemberFaults> running, IntFunction<MemberId> id) {
        running.forEach((from, memberFaults) -> running.keySet().stream()
                .filter(to -> !to.equals(from))
                .forEach(to -> memberFaults.link(id.apply(to), link(from, to))));
    }

    private FaultyNetwork.Link link(int from, int to) {
        Direction direction = direction(from, to);
        boolean isBroken = alone.contains(from) || alone.contains(to) || broken.contains(direction);
        return new FaultyNetwork.Link(
                isBroken,
                lossy.contains(direction),
                slow.getOrDefault(direction, Duration.ZERO).toNanos());
    }
}
