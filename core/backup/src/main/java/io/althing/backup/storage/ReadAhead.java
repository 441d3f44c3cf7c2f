package io.althing.backup.storage;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Returns objects in order, while it fetches the next few in parallel. This speeds up a restore,
/// because reading from a bucket is mostly waiting.
///
/// @param <T> the type of the objects
public final class ReadAhead<T> implements AutoCloseable {
    private static final int PARALLEL_READS = 6;

    /// Reads the object with this number.
    public interface Reading<T> {
        T read(int number) throws IOException;
    }

    private final ExecutorService readers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("restore-read").factory());
    private final ArrayDeque<Future<T>> pending = new ArrayDeque<>();
    private final Iterator<Callable<T>> remaining;

    /// Creates a reader for `count` objects, which are numbered from 0.
    public ReadAhead(int count, Reading<T> reading) {
        this.remaining = IntStream.range(0, count)
                .<Callable<T>>mapToObj(number -> () -> reading.read(number))
                .iterator();
    }

    /// Returns the next object. Must be called at most `count` times.
    public T next() throws IOException {
        while (pending.size() < PARALLEL_READS && remaining.hasNext()) {
            pending.add(readers.submit(remaining.next()));
        }
        try {
            return pending.remove().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading a backup");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
