package io.althing.server.tls;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Logs failed TLS handshakes with their reasons. It writes at most one line per second, so that
/// clients cannot flood the log.
final class HandshakeFailures {
    private static final System.Logger LOG = System.getLogger(HandshakeFailures.class.getName());
    private static final long QUIET_NANOS = 1_000_000_000L;

    private final ConnectionKind connectionKind;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong suppressed = new AtomicLong();
    private final AtomicLong total = new AtomicLong();

    HandshakeFailures(ConnectionKind connectionKind) {
        this.connectionKind = connectionKind;
    }

    void log(@Nullable Object other, Throwable cause) {
        Throwable deepest = cause;
        while (deepest.getCause() != null && !(deepest instanceof CertificateException)) {
            deepest = deepest.getCause();
        }
        if (deepest instanceof ClosedChannelException) {
            // Not worth logging: the other side has disconnected, as port scanners do, or this member is stopping.
            return;
        }
        String message = deepest.getMessage();
        log(other, message == null ? deepest.getClass().getSimpleName() : message);
    }

    long total() {
        return total.get();
    }

    void log(@Nullable Object other, String reason) {
        total.incrementAndGet();
        long now = System.nanoTime();
        long next = nextNanos.get();
        if (now - next < 0 || !nextNanos.compareAndSet(next, now + QUIET_NANOS)) {
            suppressed.incrementAndGet();
            return;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "event=tls_refused side={0} other={1} reason=\"{2}\" untold={3}",
                connectionKind.label,
                other,
                reason.replaceAll("\\p{Cntrl}", "?"),
                suppressed.getAndSet(0));
    }
}
