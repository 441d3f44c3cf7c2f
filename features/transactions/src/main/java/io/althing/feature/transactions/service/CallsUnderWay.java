package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/// The calls that this member has begun and not reported yet. A branch has one at a time, so that its
/// work is not undone while it is being done. For one thread.
final class CallsUnderWay {
    /// Participants that do not respond must not keep the others from being called.
    @Limit(of = "calls to one participant at the same time", beyond = "the others wait")
    static final int OF_PARTICIPANT_MAX = 64;

    /// How many calls are read at once.
    static final int READ_MAX = 128;

    @Limit(of = "calls to all participants at the same time", beyond = "the others wait")
    private static final int ALL_MAX = 1_024;

    /// Of inputs, and of results of earlier steps.
    private static final long BYTES_MAX = 64 << 20;

    private final Map<CallKey, Call> calls = new HashMap<>();
    private final Map<String, Load> loads = new HashMap<>();
    private final CallRates rates;
    private long bytes;

    private record Call(String participant, long bytes) {}

    /// What one participant has under way.
    private record Load(int calls, long bytes) {
        static final Load NONE = new Load(0, 0);

        Load plus(Load other) {
            return new Load(calls + other.calls(), bytes + other.bytes());
        }
    }

    CallsUnderWay(CallRates rates) {
        this.rates = rates;
    }

    /// Returns how many further calls of a participant can begin. One that has as much under way as is
    /// left for all has to wait. So there is always something left for others, however many participants
    /// do not respond.
    private int free(String participant) {
        var load = loads.getOrDefault(participant, Load.NONE);
        int most = Math.min(OF_PARTICIPANT_MAX, ALL_MAX - calls.size());
        return load.bytes() < BYTES_MAX - bytes ? Math.clamp(most - load.calls(), 0, rates.free(participant)) : 0;
    }

    /// Returns what leaves out calls that are under way or have to wait, and all others after the first
    /// [#READ_MAX].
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

    /// Returns whether the call can begin, and counts it then.
    boolean begin(DueCall due) {
        var call = new Call(
                due.call().participant(),
                due.input().length()
                        + due.results().values().stream()
                                .mapToLong(each -> each.length())
                                .sum());
        if (free(call.participant()) == 0
                || calls.putIfAbsent(new CallKey(due.transaction(), due.branch()), call) != null) {
            return false;
        }
        loads.merge(call.participant(), new Load(1, call.bytes()), Load::plus);
        bytes += call.bytes();
        rates.count(call.participant());
        return true;
    }

    void end(CallKey key) {
        var call = calls.remove(key);
        if (call != null) {
            var ended = new Load(-1, -call.bytes());
            loads.computeIfPresent(call.participant(), (_, load) -> load.calls() == 1 ? null : load.plus(ended));
            bytes -= call.bytes();
        }
    }
}
