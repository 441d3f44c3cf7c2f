package io.althing.feature.transactions.simulation;

import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.simulation.script.Randomness;
import java.util.List;

/// Simulates textbook two-phase and three-phase commit: a single coordinator on one machine, and a
/// transfer between accounts in two databases.
final class LoneCoordinator {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long LATENCY_NANOS = 10 * MILLI;

    /// After this time without a message, a participant acts on its own.
    private static final long TIMEOUT_NANOS = SECOND;

    private static final long REPAIR_NANOS = 60 * SECOND;

    enum State {
        WORKING,
        /// The participant has voted yes, and holds its row locks.
        PREPARED,
        /// The participant knows that all have voted yes. This state exists only in three-phase
        /// commit.
        PRE_COMMITTED,
        COMMITTED,
        ROLLED_BACK
    }

    enum Fault {
        /// The coordinator crashes after all have voted, and is repaired a minute later.
        CRASH,
        /// The coordinator's second message reaches only one of the two participants in time.
        DELAY
    }

    private static final class Participant {
        final String name;
        State state = State.WORKING;
        long endedNanos;

        Participant(String name) {
            this.name = name;
        }

        boolean isOver() {
            return state == State.COMMITTED || state == State.ROLLED_BACK;
        }
    }

    private final SimScheduler scheduler;
    private final boolean hasThreePhases;
    private final Fault fault;
    private final List<Participant> participants = List.of(new Participant("account A"), new Participant("account B"));
    private int votes;
    private int acknowledged;

    LoneCoordinator(TraceListener traceListener, boolean hasThreePhases, Fault fault) {
        this.scheduler = new SimScheduler(new Randomness(1), traceListener);
        this.hasThreePhases = hasThreePhases;
        this.fault = fault;
    }

    /// The final states of the two participants.
    ///
    /// @param lockedNanos the longest time for which rows were locked
    record Result(State first, State second, long lockedNanos) {
        boolean isAtomic() {
            return first == second;
        }
    }

    Result run() {
        say("coordinator", "asks both to prepare");
        participants.forEach(each -> send(() -> prepare(each)));
        scheduler.run(2 * REPAIR_NANOS, () -> {}, () -> participants.stream().allMatch(Participant::isOver));
        var first = participants.getFirst();
        var second = participants.getLast();
        return new Result(first.state, second.state, Math.max(first.endedNanos, second.endedNanos));
    }

    private void say(String who, String what) {
        scheduler.trace(TraceKind.CLIENT, who, what);
    }

    private void send(Runnable message) {
        scheduler.after(LATENCY_NANOS, message);
    }

    private void prepare(Participant participant) {
        participant.state = State.PREPARED;
        say(participant.name, "votes yes, and keeps its rows locked");
        send(this::vote);
        scheduler.after(TIMEOUT_NANOS, () -> timeOut(participant));
    }

    private void vote() {
        if (++votes < participants.size()) {
            return;
        }
        if (fault == Fault.CRASH) {
            scheduler.trace(TraceKind.FAULT, "coordinator", "has all votes, and crashes before it sends a decision");
            scheduler.after(REPAIR_NANOS, this::recover);
        } else if (hasThreePhases) {
            say("coordinator", "tells both that all have voted yes");
            participants.forEach(each -> deliver(each, () -> preCommit(each)));
        } else {
            say("coordinator", "decides to commit");
            participants.forEach(each -> deliver(each, () -> end(each, State.COMMITTED, "is told to commit")));
        }
    }

    /// Delivers a message to a participant. With the fault `DELAY`, the second participant gets it
    /// late.
    private void deliver(Participant participant, Runnable message) {
        if (fault == Fault.DELAY && participant.equals(participants.getLast())) {
            scheduler.trace(TraceKind.FAULT, "network", "delays the message to " + participant.name + " by 5 s");
            scheduler.after(5 * SECOND, message);
        } else {
            send(message);
        }
    }

    private void preCommit(Participant participant) {
        if (participant.isOver()) {
            say(participant.name, "learns too late that all have voted yes");
            return;
        }
        participant.state = State.PRE_COMMITTED;
        say(participant.name, "knows that all have voted yes");
        if (++acknowledged == participants.size()) {
            participants.forEach(each -> send(() -> end(each, State.COMMITTED, "is told to commit")));
        }
    }

    private void timeOut(Participant participant) {
        if (participant.isOver()) {
            return;
        }
        if (participant.state == State.PRE_COMMITTED) {
            end(participant, State.COMMITTED, "gets no message, and commits: the rule of the third phase");
        } else if (hasThreePhases) {
            end(participant, State.ROLLED_BACK, "gets no message, and rolls back: the rule of the third phase");
        } else {
            say(
                    participant.name,
                    "gets no decision, and the other has none either: it can neither commit nor roll back");
        }
    }

    private void recover() {
        say("coordinator", "is repaired, finds no decision in its log, and rolls back");
        participants.forEach(each -> send(() -> end(each, State.ROLLED_BACK, "is told to roll back")));
    }

    private void end(Participant participant, State state, String why) {
        if (!participant.isOver()) {
            participant.state = state;
            participant.endedNanos = scheduler.nowNanos();
            say(participant.name, why + " -> " + state);
        }
    }
}
