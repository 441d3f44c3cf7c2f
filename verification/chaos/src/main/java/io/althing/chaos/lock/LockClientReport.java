package io.althing.chaos.lock;

import java.util.List;

/// An event that a client process reports to the test driver, as one line of text. Times come from
/// [System#nanoTime()], which is the same clock for all processes of a Linux machine.
public sealed interface LockClientReport {
    /// A session was opened.
    record SessionOpened(long session, long ttlSeconds) implements LockClientReport {}

    /// A resource was granted.
    ///
    /// @param isAlone whether the grant is exclusive
    record Granted(LockHold lockHold, boolean isAlone, long knownNanos) implements LockClientReport {}

    /// The client checked whether its grant is still safe.
    ///
    /// @param atNanos the time right before the check
    record SafetyChecked(LockHold lockHold, boolean isSafe, long atNanos) implements LockClientReport {}

    /// The client has checked its grant and will write shortly. This is the most dangerous moment
    /// to pause it.
    record AboutToWrite(LockHold lockHold) implements LockClientReport {}

    /// A protected resource rejected a read or write, because its fencing token was stale.
    record Refused(LockHold lockHold) implements LockClientReport {}

    /// A grant was released, or found to be lost.
    record Released(LockHold lockHold, boolean isLost) implements LockClientReport {}

    /// The client holds nothing and sends nothing until it is resumed.
    record Idle() implements LockClientReport {}

    /// A request failed.
    ///
    /// @param kind the class of the failure
    /// @param text its message, in one line
    record Failed(ContendedResource what, String kind, String text) implements LockClientReport {}

    default String line() {
        return switch (this) {
            case SessionOpened(var session, var ttlSeconds) -> "opened " + session + " " + ttlSeconds;
            case Granted(var lockHold, var isAlone, var knownNanos) ->
                "granted " + words(lockHold) + " " + isAlone + " " + knownNanos;
            case SafetyChecked(var lockHold, var isSafe, var atNanos) ->
                "looked " + words(lockHold) + " " + isSafe + " " + atNanos;
            case AboutToWrite(var lockHold) -> "ready " + words(lockHold);
            case Refused(var lockHold) -> "refused " + words(lockHold);
            case Released(var lockHold, var isLost) -> "over " + words(lockHold) + " " + isLost;
            case Idle() -> "resting";
            case Failed(var what, var kind, var text) ->
                "failed " + what.label() + " " + kind + " " + text.replaceAll("\\s+", " ");
        };
    }

    private static String words(LockHold lockHold) {
        return lockHold.what().label() + " " + lockHold.session() + " " + lockHold.token();
    }

    /// Parses one line of a client's output.
    ///
    /// @throws IllegalArgumentException if the line is not a valid report
    static LockClientReport parse(String line) {
        String[] words = line.split(" ", -1);
        try {
            return switch (words[0]) {
                case "opened" -> new SessionOpened(Long.parseLong(words[1]), Long.parseLong(words[2]));
                case "granted" -> new Granted(hold(words), Boolean.parseBoolean(words[4]), Long.parseLong(words[5]));
                case "looked" ->
                    new SafetyChecked(hold(words), Boolean.parseBoolean(words[4]), Long.parseLong(words[5]));
                case "ready" -> new AboutToWrite(hold(words));
                case "refused" -> new Refused(hold(words));
                case "over" -> new Released(hold(words), Boolean.parseBoolean(words[4]));
                case "resting" -> new Idle();
                case "failed" ->
                    new Failed(
                            ContendedResource.of(words[1]),
                            words[2],
                            String.join(" ", List.of(words).subList(3, words.length)));
                default -> throw new IllegalArgumentException("not a report: " + line);
            };
        } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
            throw new IllegalArgumentException("incomplete report: " + line, e);
        }
    }

    private static LockHold hold(String[] words) {
        return new LockHold(ContendedResource.of(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
    }
}
