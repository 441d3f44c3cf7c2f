package io.althing.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Forwards one direction of a proxied connection. One thread reads the bytes and applies the
/// network conditions. A second thread writes the bytes when their delay has passed.
final class ProxyStream {
    private static final int PIECE_BYTES = 16 * 1024;
    private static final int PIECES_MAX = 256;
    private static final long LOOK_NANOS = 20_000_000L;

    private record Piece(byte[] bytes, long dueNanos) {}

    private static final Piece END = new Piece(new byte[0], 0);

    private final ProxyRoute proxyRoute;
    private final InputStream in;
    private final OutputStream out;
    private final Runnable hangUp;
    private final SplittableRandom random;
    private final BlockingQueue<Piece> pieces = new ArrayBlockingQueue<>(PIECES_MAX);
    private long lastDueNanos = Long.MIN_VALUE;
    private volatile boolean hasLost;
    private volatile boolean isOver;
    private volatile @Nullable Thread waiting;

    /// Creates the stream, without starting its threads.
    ///
    /// @param hangUp an action that closes both directions of the connection
    ProxyStream(ProxyRoute proxyRoute, InputStream in, OutputStream out, Runnable hangUp, long seed) {
        this.proxyRoute = proxyRoute;
        this.in = in;
        this.out = out;
        this.hangUp = hangUp;
        this.random = new SplittableRandom(seed);
    }

    void start() {
        proxyRoute.add(this);
        Thread.ofVirtual().start(this::read);
        Thread.ofVirtual().start(this::write);
    }

    boolean hasLost() {
        return hasLost;
    }

    void hangUp() {
        isOver = true;
        hangUp.run();
        conditionsChanged();
    }

    /// Called when the network conditions have changed.
    void conditionsChanged() {
        LockSupport.unpark(waiting);
    }

    private void read() {
        byte[] buffer = new byte[PIECE_BYTES];
        try {
            while (!isOver) {
                int length = in.read(buffer);
                if (length <= 0) {
                    break;
                }
                awaitPassage();
                NetworkConditions networkConditions = proxyRoute.conditions();
                if (networkConditions.delivery() == NetworkConditions.Delivery.LOST) {
                    hasLost = true;
                } else if (hasLost) {
                    // The link works again, but this stream has a gap, and the route has not closed it yet.
                    break;
                } else if (!isOver && !pass(Arrays.copyOf(buffer, length), networkConditions)) {
                    break;
                }
            }
            pieces.put(END);
        } catch (IOException | InterruptedException e) {
            // One end has closed, so close the other.
            isOver = true;
            pieces.clear();
            pieces.offer(END);
        }
    }

    private void awaitPassage() {
        waiting = Thread.currentThread();
        while (!isOver && proxyRoute.conditions().delivery() == NetworkConditions.Delivery.STALLED) {
            LockSupport.parkNanos(this, LOOK_NANOS);
        }
        waiting = null;
    }

    /// Applies the faults to a chunk and queues it for the writer. Returns false if the connection
    /// is to be broken after it.
    private boolean pass(byte[] bytes, NetworkConditions networkConditions) throws InterruptedException {
        byte[] left = bytes;
        boolean isTorn = random.nextDouble() < networkConditions.broken();
        if (isTorn) {
            left = Arrays.copyOf(bytes, random.nextInt(bytes.length));
        }
        if (left.length > 0 && random.nextDouble() < networkConditions.flipped()) {
            left[random.nextInt(left.length)] ^= (byte) (1 << random.nextInt(8));
        }
        long delayNanos = networkConditions.delayNanos()
                + (networkConditions.jitterNanos() == 0 ? 0 : random.nextLong(networkConditions.jitterNanos()));
        lastDueNanos = Math.max(lastDueNanos, System.nanoTime() + delayNanos);
        if (left.length > 0) {
            pieces.put(new Piece(left, lastDueNanos));
        }
        return !isTorn;
    }

    private void write() {
        try {
            for (Piece piece = pieces.take(); piece.bytes.length > 0; piece = pieces.take()) {
                for (long left = piece.dueNanos - System.nanoTime(); left > 0 && !isOver; ) {
                    LockSupport.parkNanos(this, left);
                    left = piece.dueNanos - System.nanoTime();
                }
                out.write(piece.bytes);
            }
        } catch (IOException | InterruptedException _) {
            // One end has closed, so close the other.
        }
        isOver = true;
        proxyRoute.remove(this);
        hangUp.run();
        // Unblock a reader that waits for space in the queue. It then sees that the connection has ended.
        pieces.clear();
    }
}
