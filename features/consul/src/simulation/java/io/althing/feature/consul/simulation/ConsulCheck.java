package io.althing.feature.consul.simulation;

import static io.althing.simulation.check.Checks.require;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvOperation;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the history of a simulation by replaying it on a [ConsulModel]. Each revision must be the
/// effect of one request, or the expiry of sessions and lock delays. Each response must equal the
/// model's response.
final class ConsulCheck {
    /// The tolerance that the check of expiry times allows in addition to the clock drift.
    private static final long SLACK_NANOS = 1_000_000L;

    /// A transaction that a client sent.
    ///
    /// @param response the response; null if the client does not know the outcome
    private record Transaction(
            List<KvOperation> operations,
            long floorRevision,
            @Nullable ConsulResponse response) {}

    private final HistoryRecorder history;
    private final double clockDrift;
    private final Map<ConsulSession, RecordedRenewals> renewals = new HashMap<>();
    private final SortedMap<Long, List<Transaction>> answered = new TreeMap<>();
    private final List<Transaction> unanswered = new ArrayList<>();

    /// For each session whose end a response has confirmed, the revision of that response.
    private final Map<UUID, Long> endedBy = new HashMap<>();

    /// The most recent lock delay of each key.
    private final Map<String, RecordedRenewals> delays = new HashMap<>();

    private long checked;

    ConsulCheck(HistoryRecorder history, double clockDrift) {
        this.history = history;
        this.clockDrift = clockDrift;
    }

    /// Records that a client is creating a session, and returns the object that records the
    /// session's renewals. The session lives for twice its TTL after each renewal.
    RecordedRenewals creates(ConsulSession session, long nowNanos) {
        var recorded = new RecordedRenewals(2 * session.ttl().toNanos());
        recorded.renewed(nowNanos, nowNanos);
        renewals.put(session, recorded);
        return recorded;
    }

    void ended(ConsulSession session, long revision) {
        endedBy.put(session.id(), revision);
    }

    void executed(List<KvOperation> operations, RecordedCall call) {
        if (call.result() instanceof CommandResult.ModuleResult(var revision, ConsulResponse response)) {
            answered.computeIfAbsent(revision, _ -> new ArrayList<>())
                    .add(new Transaction(operations, call.floorRevision, response));
        } else if (call.ending() == RecordedCall.Ending.UNKNOWN) {
            unanswered.add(new Transaction(operations, call.floorRevision, null));
        }
    }

    /// Checks the whole history, and returns the number of facts that were checked.
    long check() {
        var keys = new KeyspaceReplay();
        var state = ConsulModel.of(new ConsulView(keys));
        for (var revision : history.history().entrySet()) {
            checkAnswersBefore(revision.getKey(), state);
            keys.follow(revision.getValue());
            ConsulModule.MACHINE.checkInvariants(keys);
            var next = ConsulModel.of(new ConsulView(keys));
            checkRevision(revision.getKey(), state, next);
            state = next;
        }
        checkAnswersBefore(Long.MAX_VALUE, state);
        var last = state;
        require(last.sessions().isEmpty() && last.delayed().isEmpty(), () -> "all leases have ended, but not " + last);
        return checked;
    }

    /// Checks the transactions that were answered before `revision` and changed nothing. Their
    /// responses must match `state`.
    private void checkAnswersBefore(long revision, ConsulModel state) {
        var due = answered.headMap(revision);
        due.values().stream().flatMap(List::stream).forEach(each -> {
            checked++;
            require(keeps(each, state), () -> "does not fit " + state + ": " + each);
        });
        due.clear();
    }

    private static boolean keeps(Transaction transaction, ConsulModel state) {
        var effect = state.execute(transaction.operations, Long.MAX_VALUE);
        return !effect.isChange() && effect.hasResponse(Objects.requireNonNull(transaction.response));
    }

    private void checkRevision(long revision, ConsulModel before, ConsulModel after) {
        checked++;
        for (UUID id : before.sessions().keySet()) {
            require(revision <= endedBy.getOrDefault(id, Long.MAX_VALUE), () -> id + " outlives its confirmed end");
        }
        if (before.sessions().equals(after.sessions()) && before.delayed().equals(after.delayed())) {
            checkTransaction(revision, before, after);
            return;
        }
        var expected = before.copy();
        long atNanos = history.firstObservedNanos(revision);
        for (String key : before.delayed()) {
            if (!after.delayed().contains(key)) {
                requireOver(delays.get(key), atNanos, "the lock delay of " + key);
                expected.delayed().remove(key);
            }
        }
        for (ConsulSession session : before.sessions().values()) {
            if (!after.sessions().containsKey(session.id())) {
                requireOver(renewals.remove(session), atNanos, session);
                var delay = new RecordedRenewals(session.lockDelay().toNanos());
                delay.renewed(atNanos, atNanos - 1);
                expected.end(session, revision).forEach(key -> delays.put(key, delay));
            }
        }
        after.sessions().values().stream()
                .filter(renewals::containsKey)
                .forEach(each -> expected.sessions().put(each.id(), each));
        require(expected.equals(after), () -> "revision " + revision + " has " + after + " instead of " + expected);
    }

    private void requireOver(@Nullable RecordedRenewals time, long atNanos, Object what) {
        require(
                time != null && time.mayEnd(atNanos, clockDrift, SLACK_NANOS),
                () -> what + " ends too early, at " + atNanos + ": " + time);
    }

    /// Finds the transaction that created the revision, and fails if there is none. Other
    /// transactions whose response has this revision were executed later and changed nothing.
    private void checkTransaction(long revision, ConsulModel before, ConsulModel after) {
        List<Transaction> naming = answered.getOrDefault(revision, new ArrayList<>());
        var certain = naming.stream().filter(each -> !keeps(each, after)).findFirst();
        var causes = certain.map(Stream::of)
                .orElseGet(() -> Stream.concat(naming.stream(), unanswered.stream()))
                .filter(each -> {
                    var effect = before.execute(each.operations, revision);
                    return each.floorRevision < revision
                            && effect.isChange()
                            && effect.after().equals(after)
                            && (each.response == null || effect.hasResponse(each.response));
                })
                .toList();
        require(
                !causes.isEmpty(),
                () -> "no request explains revision " + revision + " from " + before + " to " + after + ": " + naming);
        if (causes.size() == 1) {
            // Remove the transaction, so that it cannot explain a second revision.
            (causes.getFirst().response == null ? unanswered : naming).remove(causes.getFirst());
        }
    }
}
