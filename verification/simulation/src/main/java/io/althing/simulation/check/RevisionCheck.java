package io.althing.simulation.check;

import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// Checks all responses against one history. Every response names a revision, so no search is
/// needed: writes are replayed by revision on a [StoreModel], and every response is compared with
/// the state at its revision. Together with the order of calls in real time this checks
/// linearizability, and strict serializability of transactions.
public final class RevisionCheck {
    private final SortedMap<Long, List<KeyEvent>> history;
    private final List<RecordedCall> recordedCalls;
    private final StoreModel storeModel = new StoreModel();
    private final Map<String, Long> writtenAt = new HashMap<>();
    private long compactedMax;
    private final long since;
    private long lastRevision;
    private long checked;

    /// Creates a check for a history that starts after a given revision.
    ///
    /// @param since the revision just before the history starts; no keys existed at that revision
    public RevisionCheck(SortedMap<Long, List<KeyEvent>> history, List<RecordedCall> recordedCalls, long since) {
        this.history = history;
        this.recordedCalls = recordedCalls;
        this.since = since;
        this.lastRevision = since;
    }

    /// Checks all recorded calls.
    ///
    /// @throws AssertionError if a response contradicts the history
    public void check() {
        history.forEach((revision, keyEvents) -> {
            long expected = lastRevision + 1;
            Checks.require(revision == expected, () -> "revision " + expected + " is missing from the history");
            lastRevision = revision;
            keyEvents.forEach(keyEvent -> rememberValue(revision, keyEvent));
        });
        for (RecordedCall recordedCall : recordedCalls) {
            checkTime(recordedCall);
            if (recordedCall.command instanceof Command.Compact(var revision, var _)) {
                compactedMax = Math.max(compactedMax, revision);
            }
        }
        replay();
    }

    public long checked() {
        return checked;
    }

    private void rememberValue(long revision, KeyEvent keyEvent) {
        if (!keyEvent.isDelete()) {
            Long before = writtenAt.put(keyEvent.pair().value().toString(), revision);
            Checks.require(
                    before == null,
                    () -> "value " + keyEvent.pair().value() + " is written at " + before + " and " + revision);
        }
    }

    private void checkTime(RecordedCall recordedCall) {
        for (String value : recordedCall.values) {
            Long written = writtenAt.get(value);
            if (written != null) {
                Checks.require(
                        written > recordedCall.floorRevision,
                        () -> "took effect at " + written + " before it was called: " + recordedCall);
                Checks.require(
                        recordedCall.ending() != RecordedCall.Ending.REFUSED,
                        () -> "was refused and took effect: " + recordedCall);
            }
        }
        CommandResult commandResult = recordedCall.result();
        if (commandResult == null) {
            return;
        }
        Checks.require(
                commandResult.revision() >= recordedCall.floorRevision,
                () -> "is older than a revision that was reported before the call: " + recordedCall);
        Checks.require(
                commandResult.revision() <= lastRevision,
                () -> "names a revision after the end of the history: " + recordedCall);
    }

    /// A response and the revision that it describes.
    private record Answer(RecordedCall recordedCall, CommandResult commandResult, long revision, boolean isChange) {}

    private void replay() {
        List<Answer> answers = new ArrayList<>();
        for (RecordedCall recordedCall : recordedCalls) {
            CommandResult commandResult = recordedCall.result();
            if (commandResult != null) {
                answers.add(answer(recordedCall, commandResult));
            }
        }
        // Of the responses with the same revision, check the write first: it is replayed on the state before that
        // revision.
        answers.sort(Comparator.comparingLong(Answer::revision).thenComparing(answer -> !answer.isChange));
        long at = since;
        for (Answer answer : answers) {
            long wanted = answer.isChange ? answer.revision - 1 : answer.revision;
            while (at < wanted) {
                at++;
                history.getOrDefault(at, List.of()).forEach(storeModel::apply);
            }
            Checks.require(
                    at == wanted, () -> "two calls were reported to have made the same change: " + answer.recordedCall);
            checked++;
            check(answer);
        }
    }

    private Answer answer(RecordedCall recordedCall, CommandResult commandResult) {
        RangeQuery query = recordedCall.query;
        if (query != null) {
            return new Answer(
                    recordedCall,
                    commandResult,
                    query.revision() > 0 ? query.revision() : commandResult.revision(),
                    false);
        }
        return new Answer(recordedCall, commandResult, commandResult.revision(), isChange(commandResult));
    }

    private static boolean isChange(CommandResult commandResult) {
        return switch (commandResult) {
            case CommandResult.Put _ -> true;
            case CommandResult.Deleted deleted -> deleted.count() > 0;
            case CommandResult.Transaction(var _, var _, var results) ->
                results.stream().anyMatch(RevisionCheck::isChange);
            default -> false;
        };
    }

    private void check(Answer answer) {
        RangeQuery query = answer.recordedCall.query;
        Command command = answer.recordedCall.command;
        if (query != null) {
            checkRead(answer, query);
        } else if (command instanceof KeyOperation write && !(answer.commandResult instanceof CommandResult.Failed)) {
            checkWrite(answer, write);
        }
    }

    private void checkRead(Answer answer, RangeQuery query) {
        if (answer.commandResult instanceof CommandResult.Failed(var revision, var failure)) {
            boolean isTrue = failure == CommandResult.Failure.COMPACTED && query.revision() <= compactedMax
                    || failure == CommandResult.Failure.FUTURE_REVISION && query.revision() > revision;
            Checks.require(isTrue, () -> "is refused without a reason: " + answer.recordedCall);
            return;
        }
        List<KeyValue> expected = storeModel.pairs(query.range());
        Checks.require(
                answer.commandResult instanceof CommandResult.Range range
                        && range.pairs().equals(expected)
                        && range.count() == expected.size(),
                () -> "should be " + expected + ": " + answer.recordedCall);
    }

    private void checkWrite(Answer answer, KeyOperation command) {
        CommandResult expected = storeModel.answer(command, answer.revision);
        Checks.require(
                same(expected, answer.commandResult), () -> "should return " + expected + ": " + answer.recordedCall);
        List<KeyEvent> keyEvents = answer.isChange ? history.getOrDefault(answer.revision, List.of()) : List.of();
        List<KeyValue> happened = keyEvents.stream().map(KeyEvent::pair).toList();
        List<KeyValue> due = storeModel.events().stream().map(KeyEvent::pair).toList();
        Checks.require(
                happened.equals(due), () -> "did " + happened + " instead of " + due + ": " + answer.recordedCall);
    }

    /// Returns whether two results are equal, ignoring the revisions in their headers.
    private static boolean same(CommandResult expected, CommandResult actual) {
        return switch (expected) {
            case CommandResult.Put(var revision, var previous) ->
                actual instanceof CommandResult.Put other && Objects.equals(previous, other.previous());
            case CommandResult.Deleted(var revision, var count, var previous) ->
                actual instanceof CommandResult.Deleted other
                        && count == other.count()
                        && previous.equals(other.previous());
            case CommandResult.Range range ->
                actual instanceof CommandResult.Range other
                        && range.pairs().equals(other.pairs())
                        && range.count() == other.count();
            case CommandResult.Transaction(var revision, var isSucceeded, var commandResults) ->
                actual instanceof CommandResult.Transaction other
                        && isSucceeded == other.isSucceeded()
                        && same(commandResults, other.commandResults());
            default -> expected.equals(actual);
        };
    }

    private static boolean same(List<CommandResult> expected, List<CommandResult> actual) {
        return expected.size() == actual.size()
                && IntStream.range(0, expected.size()).allMatch(i -> same(expected.get(i), actual.get(i)));
    }
}
