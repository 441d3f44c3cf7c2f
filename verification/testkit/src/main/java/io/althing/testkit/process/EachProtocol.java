package io.althing.testkit.process;

import io.althing.server.FirstRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.function.ToIntFunction;

/// Waits until a member that is starting has answered one request of each protocol.
public final class EachProtocol {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration RETRY = Duration.ofMillis(10);

    private EachProtocol() {}

    /// Sends the requests one after another, and repeats each until it succeeds.
    ///
    /// @param ports returns the port of a flag for listening, and the client port for the empty string
    /// @throws IOException if a request has not succeeded within three minutes
    public static void awaitResponses(ToIntFunction<String> ports) throws IOException {
        for (FirstRequests.Request request : FirstRequests.ALL) {
            int port = ports.applyAsInt(request.flag());
            if (!Polling.isTrueWithin(LIMIT, RETRY, () -> succeeds(request, port))) {
                throw new IOException("the member does not answer the first request of " + request.protocol());
            }
        }
    }

    private static boolean succeeds(FirstRequests.Request request, int port) {
        try {
            request.send(port);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
