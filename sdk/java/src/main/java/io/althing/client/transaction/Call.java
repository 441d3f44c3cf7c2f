package io.althing.client.transaction;

import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.TryState;
import io.althing.client.kv.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A call to a participant of a transaction. A call can arrive several times or late, so handle it
/// through a barrier such as [io.althing.client.transaction.jdbc.JdbcBarrier].
///
/// @param branch the name of the participant's branch; empty for [Direction#CHECK]
/// @param action the action of the branch's [Target]
/// @param attempt the number of this attempt, starting at 1
/// @param tried for a backward call, what the cluster knows about the outcome of the work to undo
/// @param results the results of the saga's earlier steps, by step name
/// @param beganMillis the time at which the transaction began, in milliseconds since 1970; 0 if the
///     caller has not sent it. It tells apart the runs of an id that is used again after its
///     retention. A backward call must not undo work that was done for another value
public record Call(
        String transaction,
        String branch,
        TransactionKind kind,
        Direction direction,
        String action,
        int attempt,
        Tried tried,
        Bytes input,
        SortedMap<String, Bytes> results,
        long beganMillis) {
    /// The purpose of a call.
    public enum Direction {
        /// Reserves the resources that [#FORWARD] will use. The application itself makes this call
        /// to a TCC participant.
        TRY,
        /// Runs a saga step, confirms a TCC branch, or delivers a message.
        FORWARD,
        /// Compensates a saga step, or cancels a TCC branch.
        BACKWARD,
        /// Asks the sender of a message whether its local transaction has committed.
        CHECK
    }

    /// The outcome of the work that a backward call undoes.
    public enum Tried {
        UNKNOWN,
        DONE,
        FAILED
    }

    public Call {
        results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    }

    /// Creates a call that does not say when its transaction began.
    public Call(
            String transaction,
            String branch,
            TransactionKind kind,
            Direction direction,
            String action,
            int attempt,
            Tried tried,
            Bytes input,
            SortedMap<String, Bytes> results) {
        this(transaction, branch, kind, direction, action, attempt, tried, input, results, 0);
    }

    /// Returns a call with only the fields that a barrier needs. The other fields have default
    /// values.
    public static Call of(String transaction, String branch, TransactionKind kind, Direction direction) {
        return new Call(transaction, branch, kind, direction, "", 1, Tried.UNKNOWN, Bytes.EMPTY, new TreeMap<>());
    }

    public Call input(Bytes other) {
        return new Call(transaction, branch, kind, direction, action, attempt, tried, other, results, beganMillis);
    }

    /// Returns this call with another value for [#beganMillis()].
    public Call beganMillis(long other) {
        return new Call(transaction, branch, kind, direction, action, attempt, tried, input, results, other);
    }

    /// Returns whether this call confirms a TCC or XA branch, and so uses what [Direction#TRY] has
    /// reserved.
    public boolean isConfirm() {
        return direction == Direction.FORWARD && (kind == TransactionKind.TCC || kind == TransactionKind.XA);
    }

    /// Returns the result of an earlier step of the saga; empty if it has none.
    public Bytes result(String step) {
        return results.getOrDefault(step, Bytes.EMPTY);
    }

    /// Returns the HTTP headers that describe this call. Send them when you call `try` of a
    /// participant over HTTP; [HttpCalls] reads them.
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(HttpCalls.TRANSACTION, HttpCalls.encoded(transaction));
        headers.put(HttpCalls.BRANCH, HttpCalls.encoded(branch));
        headers.put(HttpCalls.KIND, HttpCalls.word(kind));
        headers.put(HttpCalls.DIRECTION, HttpCalls.word(direction));
        headers.put(HttpCalls.ACTION, HttpCalls.encoded(action));
        headers.put(HttpCalls.ATTEMPT, Integer.toString(attempt));
        headers.put(HttpCalls.TRIED, HttpCalls.word(tried));
        headers.put(HttpCalls.BEGAN, beganMillis == 0 ? "" : Long.toString(beganMillis));
        headers.values().removeIf(String::isEmpty);
        return headers;
    }

    static Call of(ParticipantCall wire) {
        SortedMap<String, Bytes> results = new TreeMap<>();
        wire.getResultsMap().forEach((step, result) -> results.put(step, Bytes.of(result)));
        return new Call(
                wire.getTransaction(),
                wire.getBranch(),
                TransactionKind.of(wire.getKind()),
                switch (wire.getDirection()) {
                    case BACKWARD -> Direction.BACKWARD;
                    case CHECK -> Direction.CHECK;
                    case FORWARD, UNRECOGNIZED -> Direction.FORWARD;
                },
                wire.getAction(),
                wire.getAttempt(),
                tried(wire.getTried()),
                Bytes.of(wire.getInput()),
                results,
                wire.getBeganMillis());
    }

    static Tried tried(TryState wire) {
        return switch (wire) {
            case TRY_DONE -> Tried.DONE;
            case TRY_FAILED -> Tried.FAILED;
            case TRY_UNKNOWN, UNRECOGNIZED -> Tried.UNKNOWN;
        };
    }
}
