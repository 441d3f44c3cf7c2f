package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/// Tracks and limits the calls that this member has started and whose outcomes are not in the log
/// yet. A branch has at most one call at a time, so that its work is not undone while it is being
/// done. Not thread-safe.
final class CallsUnderWay {
    /// The maximum number of concurrent calls to one participant, so that a participant that does
    /// not respond cannot starve the others.
    @Limit(
            of = "calls of one team to one participant at the same time",
            per = Limit.Per.OWNER,
            beyond = "the others wait")
    static final int OF_PARTICIPANT_MAX = 64;

    /// The maximum number of due calls that one pass of the coordinator reads.
    static final int READ_MAX = 128;

    @Limit(
            of = "calls to all participants at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
    private static final int ALL_MAX = 1_024;

    private final Map<CallKey, Call> calls = new HashMap<>();
    private final Map<String, Load> loads = new HashMap<>();
    private final FairSlots callsByTeam = new FairSlots(ALL_MAX);
    private final FairSlots bytesByTeam;
    private final CallRates rates;

    /// The memory of all calls in flight, counting their inputs and the results of earlier steps.
    private final MemoryLease memory;

    private final long bytesMax;

    private record Call(String participant, long bytes) {}

    /// The number and the size of one participant's calls in flight.
    private record Load(int calls, long bytes) {
        static final Load NONE = new Load(0, 0);

        Load plus(Load other) {
            return new Load(calls + other.calls(), bytes + other.bytes());
        }
    }

    CallsUnderWay(CallRates rates, MemoryPool pool) {
        this.memory = pool.open(ControllerContext.MEMBER);
        this.bytesMax = pool.bytesMax() / 2;
        this.bytesByTeam = new FairSlots(bytesMax);
        this.rates = rates;
    }

    /// Returns how many more calls to a participant may start. A participant must wait once its own
    /// calls or bytes in flight reach the capacity that is still free. So one participant takes at
    /// most about half of what the others leave, and participants that do not respond cannot use up
    /// everything. A team can name any number of participants, so its share applies too.
    private int free(String participant) {
        String team = BranchCall.teamOf(participant);
        if (callsByTeam.isFullFor(team) || bytesByTeam.isFullFor(team)) {
            return 0;
        }
        var load = loads.getOrDefault(participant, Load.NONE);
        int most = Math.min(OF_PARTICIPANT_MAX, ALL_MAX - calls.size());
        return !FairShares.isHalfReached(bytesMax, memory.heldBytes(), load.bytes())
                ? Math.clamp(most - load.calls(), 0, rates.free(participant))
                : 0;
    }

    /// Returns a filter for one pass over the due calls. It is true for calls to skip: calls that
    /// are in flight, calls that must wait, and all calls after the first [#READ_MAX] accepted
    /// ones.
    BiPredicate<String, CallKey> leftOut() {
        var left = new AtomicInteger(READ_MAX);
        var taken = new HashMap<String, Integer>();
        return (participant, call) -> {
            boolean hasToWait = left.get() == 0 || taken.getOrDefault(participant, 0) >= free(participant);
            if (hasToWait || calls.containsKey(call)) {
                return true;
            }
            left.decrementAndGet();
            taken.merge(participant, 1, Integer::sum);
            return false;
        };
    }

    /// Registers a call as in flight if the limits allow it, and returns whether it may start.
    boolean begin(DueCall due) {
        var call = new Call(
                due.call().queue(due.team()),
                due.input().length()
                        + due.results().values().stream()
                                .mapToLong(each -> each.length())
                                .sum());
        if (free(call.participant()) == 0
                || calls.putIfAbsent(new CallKey(due.transaction(), due.branch()), call) != null) {
            return false;
        }
        loads.merge(call.participant(), new Load(1, call.bytes()), Load::plus);
        memory.hold(call.bytes());
        chargeTeam(call, 1);
        rates.count(call.participant());
        return true;
    }

    void end(CallKey key) {
        var call = calls.remove(key);
        if (call != null) {
            var ended = new Load(-1, -call.bytes());
            loads.computeIfPresent(call.participant(), (_, load) -> load.calls() == 1 ? null : load.plus(ended));
            memory.release(call.bytes());
            chargeTeam(call, -1);
        }
    }

    private void chargeTeam(Call call, int sign) {
        String team = BranchCall.teamOf(call.participant());
        callsByTeam.add(team, sign);
        bytesByTeam.add(team, sign * call.bytes());
    }

    void close() {
        memory.close();
    }
}
