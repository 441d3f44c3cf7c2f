package io.althing.cli.command;

import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.ClockException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.ConflictException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.SessionLostException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.error.WorkerNumberException;

/// Thrown when a command fails. It carries the exit code, and a one-line message that says what is
/// wrong and what to do.
public final class CommandFailure extends RuntimeException {
    public static final int FAILED = 1;
    public static final int MISUSED = 2;
    public static final int INCOMPLETE = 3;

    /// Matches the SDK's report that nothing listens at an address that `althing up` could serve.
    private static final String NO_LOCAL_MEMBER =
            "(?s).*http://(127\\.0\\.0\\.1|localhost):\\d+ \\(Connection refused.*";

    private static final String OTHER_ENDPOINTS = "give --endpoints where members serve";

    private static final long serialVersionUID = 1;

    private final int exitCode;

    private CommandFailure(String message, int exitCode) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    public static CommandFailure failed(String message) {
        return new CommandFailure(message, FAILED);
    }

    /// Returns a failure for wrong usage, such as an invalid option. Its exit code is 2.
    public static CommandFailure misused(String message) {
        return new CommandFailure(message, MISUSED);
    }

    /// Returns a failure for a command that has copied some of the data and skipped the rest. Its
    /// exit code is 3.
    public static CommandFailure incomplete(String message) {
        return new CommandFailure(message, INCOMPLETE);
    }

    /// Rejects a command line on which the argument `name` is too small.
    public static void requireAtLeast(long min, String name, long value) {
        if (value < min) {
            throw misused(name + " must be at least " + min + ", not " + value);
        }
    }

    public int exitCode() {
        return exitCode;
    }

    /// Like [#explain], for an address that the cluster has named. Other endpoints would not help there.
    public static String explainForMember(AlthingException failure) {
        String text = explain(failure);
        return text.contains(OTHER_ENDPOINTS) ? String.valueOf(failure.getMessage()) : text;
    }

    /// Returns the message of a failure, with advice for a user at a terminal.
    public static String explain(AlthingException failure) {
        String what = String.valueOf(failure.getMessage());
        // The SDK repeats a refused change of members until its timeout, so its own message blames the timeout.
        if (failure instanceof UnavailableException && what.contains("unhealthy cluster")) {
            return "the change is refused (unhealthy cluster), because too few voters are connected to keep a majority:"
                    + " start the voters that are down, or replace those first with `ctl member replace`";
        }
        String next = switch (failure) {
            // The second text appears if a trusted authority has the same name as that of the members.
            case UnavailableException _
            when what.contains("certification path") || what.contains("trust anchors") ->
                "name the authority of the members' certificates with --cacert, or with a --context that has it";
            // A client of HTTP/2 shows the first bytes of a foreign response. These are "HTTP/".
            case UnavailableException _
            when what.contains("485454502f") ->
                "that port serves only HTTP/1: give --endpoints with a member's client port, which is 2379 by default";
            case UnavailableException _
            when what.contains("First received frame was not SETTINGS") ->
                "that port serves another protocol: give --endpoints with a member's client port, which is 2379 by"
                        + " default";
            // The ID of a new member is a hash of its URLs and the current second.
            case RefusedException _
            when what.contains("Peer URLs already exists") || what.contains("member ID already exist") ->
                "`ctl member list` shows the member with that URL: start it, or remove it first";
            case UnavailableException _ ->
                OTHER_ENDPOINTS
                        + (what.matches(NO_LOCAL_MEMBER)
                                ? "; `althing up` starts a local cluster, `althing status` shows it"
                                : ", check the members' logs and the firewall, or allow more time with --timeout");
            case AuthenticationException _ -> "log in with --user NAME, or with `ctl login`";
            case AccessDeniedException _ -> "log in with --user NAME as a user with this permission";
            case CompactedException _ -> "use a later revision, or omit --rev to read the current one";
            case OverloadedException _ -> "try again later, or request less with --limit";
            // Add advice only for the storage quota. The errors for user and topic quotas already contain advice.
            case QuotaExceededException _ ->
                what.contains("space exceeded") ? "run `ctl doctor`, which shows what is full and how to free it" : "";
            case SessionLostException _, NotHeldException _ -> "another client may hold it now: acquire it again";
            case UnknownOutcomeException _,
                    InvalidRequestException _,
                    NotFoundException _,
                    RefusedException _,
                    ConflictException _,
                    ClientClosedException _,
                    StaleTokenException _,
                    ClockException _,
                    WorkerNumberException _,
                    CallInterruptedException _ -> "";
        };
        return next.isEmpty() ? what : what + (what.endsWith("?") ? " " : "; ") + next;
    }
}
