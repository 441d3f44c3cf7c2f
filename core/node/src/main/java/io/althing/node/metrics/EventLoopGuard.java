package io.althing.node.metrics;

import io.althing.store.engine.CacheOnly;
import java.util.stream.Collectors;

/// Reveals code that reads from the disk on an event loop, which delays everything else on that
/// thread. Such a read is a bug, but it is allowed to succeed. It is counted in
/// [NodeMetrics#eventLoopReads], and its place is logged.
public final class EventLoopGuard {
    private static final System.Logger LOG = System.getLogger(EventLoopGuard.class.getName());

    /// The number of callers outside of the store that identify the place of a read.
    private static final int PLACE_FRAMES = 10;

    private final NodeMetrics nodeMetrics;
    private final LogThrottle throttle = new LogThrottle();

    private EventLoopGuard(NodeMetrics nodeMetrics) {
        this.nodeMetrics = nodeMetrics;
    }

    /// Declares that the calling thread is an event loop.
    public static void install(NodeMetrics nodeMetrics) {
        CacheOnly.reportEngineReads(new EventLoopGuard(nodeMetrics)::report);
    }

    private void report() {
        nodeMetrics.eventLoopReads.increment();
        String place = StackWalker.getInstance()
                .walk(frames -> frames.skip(1)
                        .filter(frame -> !frame.getClassName().startsWith("java.")
                                && !frame.getClassName().startsWith("io.althing.store."))
                        .limit(PLACE_FRAMES)
                        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                        .collect(Collectors.joining(" < ")));
        if (throttle.admit(place, System.nanoTime()) >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=event_loop_read thread={0} place=\"{1}\" note=\"an event loop has waited for the disk,"
                            + " which delays other requests: please report this bug\"",
                    Thread.currentThread().getName(),
                    place);
        }
    }
}
