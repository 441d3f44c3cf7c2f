package io.althing.simulation.check;

import io.althing.node.Member.MemberStatus;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener.TraceKind;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks the members against each other after every event: a term has at most one leader, members
/// with the same applied index have the same state, and indexes, term and revision of a running
/// member never decrease.
public final class ReplicaCheck {
    private record State(long revision, long stateHash, long liveBytes) {}

    private final SimScheduler scheduler;
    private final Map<Long, Long> leaders = new HashMap<>();
    private final Map<Long, State> states = new HashMap<>();
    private final TreeMap<Long, MemberStatus> last = new TreeMap<>();
    private final TreeMap<Long, Integer> lives = new TreeMap<>();
    private long checked;

    public ReplicaCheck(SimScheduler simScheduler) {
        this.scheduler = simScheduler;
    }

    /// Checks a member after it has run. Returns whether its status has changed since the last
    /// call.
    public boolean check(SimMember member) {
        MemberStatus status = member.member().status();
        long id = status.memberId();
        MemberStatus before =
                Integer.valueOf(member.incarnation()).equals(lives.put(id, member.incarnation())) ? last.get(id) : null;
        if (before != null && isSame(status, before)) {
            return false;
        }
        checked++;
        last.put(id, status);
        if (before == null || before.leaderId() != status.leaderId() || before.term() != status.term()) {
            traceLeader(id, status);
        }
        if (status.leaderId() == id) {
            Long other = leaders.putIfAbsent(status.term(), id);
            Checks.require(
                    other == null || other == id,
                    () -> "members " + other + " and " + id + " lead term " + status.term());
        }
        State state = new State(
                status.revision(), status.stateHash(), member.member().store().liveBytes());
        State known = states.putIfAbsent(status.appliedIndex(), state);
        Checks.require(
                known == null || known.equals(state),
                () -> "member " + id + " at index " + status.appliedIndex() + " is " + state + ", another was "
                        + known);
        if (before != null) {
            Checks.require(
                    status.term() >= before.term(), () -> "the term of " + id + " falls: " + before + " " + status);
            Checks.require(status.commitIndex() >= before.commitIndex(), () -> "the commit index of " + id + " falls");
            Checks.require(
                    status.appliedIndex() >= before.appliedIndex(), () -> "the applied index of " + id + " falls");
            Checks.require(status.revision() >= before.revision(), () -> "the revision of " + id + " falls");
        }
        return true;
    }

    /// Compares the fields of two statuses that can change. This runs after every event, and the
    /// record's own `equals` is too slow for that.
    private static boolean isSame(MemberStatus one, MemberStatus other) {
        return one.appliedIndex() == other.appliedIndex()
                && one.stateHash() == other.stateHash()
                && one.revision() == other.revision()
                && one.commitIndex() == other.commitIndex()
                && one.lastIndex() == other.lastIndex()
                && one.term() == other.term()
                && one.leaderId() == other.leaderId()
                && one.role() == other.role()
                && one.isLearner() == other.isLearner();
    }

    private void traceLeader(long id, MemberStatus status) {
        String what = status.leaderId() == id
                ? "LEADS term " + status.term()
                : status.leaderId() == 0
                        ? "knows no leader, term " + status.term()
                        : "follows m" + status.leaderId() + " in term " + status.term();
        scheduler.trace(TraceKind.MEMBER, "m" + id, what);
    }

    /// Returns the number of states that were compared.
    public long checked() {
        return checked;
    }
}
