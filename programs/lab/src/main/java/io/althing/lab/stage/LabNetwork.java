package io.althing.lab.stage;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated network with random delays. Each link delivers its messages in order, and can be cut
/// or slowed in each direction separately.
public final class LabNetwork<M> {
    private static final int DELAY_MILLIS_MIN = 30;
    private static final int DELAY_MILLIS_SPREAD = 40;
    private static final int SLOWNESS = 8;

    /// A message with the virtual times at which it is sent and arrives.
    ///
    /// @param isLost whether the link was cut when the message was sent
    public record SentMessage<M>(
            long number, int from, int to, M message, int sentMillis, int arrivesMillis, boolean isLost) {}

    private record Link(int from, int to) {}

    private final RandomGenerator random;
    private final Set<Link> cut = new HashSet<>();
    private final Set<Link> slow = new HashSet<>();

    /// For each link with messages in transit, the arrival time of the last one. Later messages
    /// must not arrive earlier.
    private final Map<Link, Integer> latest = new HashMap<>();

    private final PriorityQueue<SentMessage<M>> inTransit = new PriorityQueue<>(
            Comparator.<SentMessage<M>>comparingInt(SentMessage::arrivesMillis).thenComparingLong(SentMessage::number));
    private long number;

    public LabNetwork(RandomGenerator random) {
        this.random = random;
    }

    public void cut(int from, int to, boolean isCut) {
        mark(cut, new Link(from, to), isCut);
    }

    public void slow(int from, int to, boolean isSlow) {
        mark(slow, new Link(from, to), isSlow);
    }

    private static void mark(Set<Link> links, Link link, boolean isMarked) {
        if (isMarked) {
            links.add(link);
        } else {
            links.remove(link);
        }
    }

    public SentMessage<M> send(int from, int to, M message, int nowMillis) {
        var link = new Link(from, to);
        int delay = DELAY_MILLIS_MIN + random.nextInt(DELAY_MILLIS_SPREAD);
        int arrives =
                Math.max(latest.getOrDefault(link, 0), nowMillis + (slow.contains(link) ? SLOWNESS * delay : delay));
        var sent = new SentMessage<>(++number, from, to, message, nowMillis, arrives, cut.contains(link));
        if (!sent.isLost) {
            latest.put(link, arrives);
            inTransit.add(sent);
        }
        return sent;
    }

    /// Returns the next message that has arrived by now, or null if there is none.
    public @Nullable SentMessage<M> next(int nowMillis) {
        while (!inTransit.isEmpty() && inTransit.peek().arrivesMillis <= nowMillis) {
            SentMessage<M> sent = inTransit.remove();
            var link = new Link(sent.from, sent.to);
            latest.remove(link, sent.arrivesMillis);
            if (!cut.contains(link)) {
                return sent;
            }
        }
        return null;
    }
}
