package io.althing.lab;

import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Executes the requests of one browser page, from its first message until the connection ends.
final class LabSession {
    /// The first request must arrive within this time.
    private static final Duration FIRST_MESSAGE_MAX = Duration.ofSeconds(10);

    /// The connection closes after this time without a request, which frees its simulated cluster.
    /// The page starts the simulation again when it is next used.
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);

    /// The start of the WebSocket close codes that RFC 6455 reserves for applications. A refused
    /// request closes the connection with this number plus the HTTP status, such as 4400 for a bad
    /// request.
    static final int OWN_CODE = 4_000;

    static final int BAD_REQUEST = OWN_CODE + 400;
    static final int TIMEOUT = OWN_CODE + 408;

    /// The connection to the page. Used by one thread.
    interface Connection {
        /// Waits for the next message from the page. Returns null if none arrives within
        /// `timeout`.
        @Nullable
        String next(Duration timeout) throws InterruptedException;

        /// Returns whether a message from the page is waiting.
        boolean hasNext();

        /// Blocks until the message has been sent.
        void send(String json) throws InterruptedException;
    }

    private final Lab lab;
    private final Connection connection;
    private @Nullable LabTimeline labTimeline;
    private String token = "";

    LabSession(Lab lab, Connection connection) {
        this.lab = lab;
        this.connection = connection;
    }

    /// Executes the page's requests until the session ends. Returns the status with which to close
    /// the connection.
    WebSocketCloseStatus run() throws InterruptedException {
        try {
            LabRequest first = next(FIRST_MESSAGE_MAX);
            if (!lab.tryAcquire()) {
                return new WebSocketCloseStatus(
                        WebSocketCloseStatus.TRY_AGAIN_LATER.code(),
                        "this member has reached its limit of " + Lab.CLUSTERS_MAX
                                + " simulations: close another page");
            }
            try {
                for (LabRequest labRequest = first; ; labRequest = next(IDLE_MAX)) {
                    execute(labRequest);
                }
            } finally {
                lab.release();
            }
        } catch (SessionEnd e) {
            return e.why;
        } catch (IllegalArgumentException e) {
            return new WebSocketCloseStatus(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    /// Waits for the next request, and checks that the user may make it. The token is checked each
    /// time, because it may expire while the page is open.
    private LabRequest next(Duration timeout) throws InterruptedException, SessionEnd {
        String message = connection.next(timeout);
        if (message == null) {
            throw new SessionEnd(TIMEOUT, "no request for " + timeout.toSeconds() + " s");
        }
        LabRequest labRequest = LabRequest.parse(message);
        if (labRequest instanceof LabRequest.Start start) {
            token = start.token();
        } else if (labRequest instanceof LabRequest.Compare compare) {
            token = compare.token();
        }
        Lab.Denial denial = lab.accessCheck().ask(token);
        if (denial != null) {
            throw new SessionEnd(OWN_CODE + denial.httpStatus(), denial.message());
        }
        return labRequest;
    }

    private void execute(LabRequest labRequest) throws InterruptedException {
        switch (labRequest) {
            case LabRequest.Start start -> play(new LabTimeline(start), start.untilMillis(), false);
            case LabRequest.Continue next -> play(continued(next), next.untilMillis(), next.isToChange());
            case LabRequest.Compare compare -> connection.send(lab.inTurn(() -> ModelComparison.respond(compare)));
        }
    }

    private void play(LabTimeline played, int untilMillis, boolean isToChange) throws InterruptedException {
        labTimeline = played;
        LabTimeline.Piece piece;
        do {
            piece = lab.inTurn(() -> played.next(untilMillis, isToChange));
            if (piece.isReported()) {
                connection.send(piece.json());
            }
            // Stop early if a new request has arrived, because it cancels the rest of the current one.
        } while (!piece.isLast() && !connection.hasNext());
    }

    private LabTimeline continued(LabRequest.Continue next) {
        if (labTimeline == null || labTimeline.number() != next.timeline()) {
            throw new IllegalArgumentException("there is no timeline " + next.timeline() + ": start it first");
        }
        labTimeline.add(next.moves());
        return labTimeline;
    }

    /// Thrown to end the session with a WebSocket close status.
    private static final class SessionEnd extends Exception {
        private static final long serialVersionUID = 1;
        private final transient WebSocketCloseStatus why;

        SessionEnd(int code, String reason) {
            super(reason);
            this.why = new WebSocketCloseStatus(code, reason);
        }
    }
}
