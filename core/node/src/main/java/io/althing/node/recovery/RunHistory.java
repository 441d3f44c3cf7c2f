package io.althing.node.recovery;

import io.althing.node.environment.RunPromise;
import io.althing.node.environment.Standing;
import io.althing.raft.Promise;
import io.althing.raft.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest starts of a member, called *runs*, with the term, the vote and the end of the log
/// that each found on the disk. From these, the member can tell whether it still has a vote or an
/// acknowledgement that a peer remembers, which is called a [Promise]. Immutable.
///
/// The current state alone would not show that. A member that has started on an old copy of its
/// data directory soon has a higher term and a longer log than ever. It may also restart before it
/// meets the peer that remembers the lost promise.
///
/// @param runs the oldest first; at most [#RUNS_MAX]
/// @param isAbstaining whether the member has forgotten a promise, and has not rejoined since
/// @param rejoinedAt the entry with which the member last rejoined. Earlier promises no longer matter
/// @param electedTerm the last term in which the member has voted, and in which a leader was then
///     elected, as far as the member has seen
record RunHistory(List<Run> runs, boolean isAbstaining, LogPosition rejoinedAt, long electedTerm) {
    static final RunHistory EMPTY = new RunHistory(List.of(), false, LogPosition.ZERO, 0);

    /// A promise from an earlier run counts as kept. Only a peer that has missed this many starts can
    /// remember such a promise.
    static final int RUNS_MAX = 40;

    /// One start of the member.
    ///
    /// @param start the run, with the promise that was on the disk
    /// @param logEnd the last entry that was on the disk
    record Run(RunPromise start, LogPosition logEnd) {}

    RunHistory {
        runs = List.copyOf(runs);
    }

    /// Returns this history with a new run at its end.
    RunHistory started(long runId, Promise found, LogPosition logEnd) {
        long number = runs.isEmpty() ? 1 : runs.getLast().start().runNumber() + 1;
        var next = new ArrayList<>(runs.subList(Math.max(0, runs.size() + 1 - RUNS_MAX), runs.size()));
        next.add(new Run(new RunPromise(number, runId, found), logEnd));
        return new RunHistory(next, isAbstaining, rejoinedAt, electedTerm).reached(found);
    }

    /// Returns this history after the member has reached a promise.
    RunHistory reached(Promise promise) {
        boolean isNewElection = promise.hasVoted() && promise.index() > 0 && promise.term() > electedTerm;
        return isNewElection ? new RunHistory(runs, isAbstaining, rejoinedAt, promise.term()) : this;
    }

    RunHistory abstaining() {
        return new RunHistory(runs, true, rejoinedAt, electedTerm);
    }

    RunHistory rejoined(LogPosition barrier) {
        return new RunHistory(runs, false, barrier, electedTerm);
    }

    /// Checks a promise that a peer remembers of this member.
    ///
    /// @param now the current run, with the member's current promise and the end of its log
    Standing check(RunPromise remembered, Run now) {
        if (isAbstaining) {
            return new Standing.Abstaining();
        }
        Run copy = firstWithout(remembered, now);
        if (copy == null) {
            return new Standing.Intact();
        }
        boolean hasVotedSince = !copy.start().promise().covers(new Promise(electedTerm, true, 0));
        return electedTerm > 0 && hasVotedSince ? new Standing.VotedSince(copy.logEnd()) : new Standing.Abstaining();
    }

    /// Returns the first state that should cover the promise but does not, or null if the promise is
    /// kept or no longer matters.
    private @Nullable Run firstWithout(RunPromise remembered, Run now) {
        Promise promise = remembered.promise();
        long age = remembered.runNumber() - runs.getFirst().start().runNumber();
        if (age < 0 || !new LogPosition(promise.term(), promise.index()).isAtLeastAsUpToDateAs(rejoinedAt)) {
            return null;
        }
        int at = (int) Math.min(age, runs.size() - 1);
        if (!runs.get(at).start().isSameRun(remembered)) {
            // The files have never seen that run, so they were copied before it began.
            return runs.get(at);
        }
        Run afterwards = at + 1 < runs.size() ? runs.get(at + 1) : now;
        return afterwards.start().promise().covers(promise) ? null : afterwards;
    }
}
