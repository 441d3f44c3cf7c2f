package io.althing.client.messaging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.TreeSet;
import java.util.UUID;

/// Numbers a client's requests, so that the cluster recognises their retries. It also tracks which
/// requests are over, so that the cluster need not keep their responses. Thread-safe.
final class RequestNumbers {
    /// The number of requests after which the client switches to a new producer name. A cluster at
    /// feature level 1 remembers only a producer's last 1,000 requests, so with fewer than that it
    /// recognises every retry too.
    private static final int REQUESTS_OF_PRODUCER = 500;

    /// Requests are declared as answered in groups of this size, which saves the cluster a write for
    /// most requests.
    private static final int ANSWERED_TOGETHER = 10;

    /// The fields that identify one request.
    ///
    /// @param index the position among all requests of this client
    record Numbered(long index, String producer, long sequence, long answeredBelow) {}

    @GuardedBy("this")
    private final TreeSet<Long> underWay = new TreeSet<>();

    @GuardedBy("this")
    private long next;

    /// This client's random name. It is created lazily, because initialising the JDK's random
    /// generator takes a tenth of a short program's run time.
    @GuardedBy("this")
    private String name = "";

    synchronized Numbered begin() {
        if (name.isEmpty()) {
            name = UUID.randomUUID().toString();
        }
        long index = next++;
        underWay.add(index);
        long sequence = index % REQUESTS_OF_PRODUCER;
        long oldest = underWay.tailSet(index - sequence).first() % REQUESTS_OF_PRODUCER;
        return new Numbered(
                index, name + "-" + index / REQUESTS_OF_PRODUCER, sequence, oldest - oldest % ANSWERED_TOGETHER);
    }

    /// Notes that a request will not be sent again, whatever its outcome is.
    synchronized void end(Numbered request) {
        underWay.remove(request.index());
    }
}
