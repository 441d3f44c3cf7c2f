package io.althing.acceptance.etcdctl;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// A running etcdctl whose output can be awaited.
final class EtcdctlSession implements AutoCloseable {

    private final Process process;
    private final Thread reader;
    private final StringBuilder seen = new StringBuilder();

    EtcdctlSession(Process process) {
        this.process = process;
        this.reader = Thread.ofVirtual().start(this::read);
    }

    private void read() {
        byte[] some = new byte[8192];
        try (var in = process.getInputStream()) {
            for (int count = in.read(some); count >= 0; count = in.read(some)) {
                synchronized (seen) {
                    seen.append(new String(some, 0, count, StandardCharsets.UTF_8));
                }
            }
        } catch (IOException e) {
            synchronized (seen) {
                seen.append(e);
            }
        }
    }

    String output() {
        synchronized (seen) {
            return seen.toString();
        }
    }

    /// Waits until the whole output matches.
    String await(String pattern) {
        try {
            Polling.await("output like " + pattern, () -> output().matches("(?s)" + pattern));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", but: " + output(), e);
        }
        return output();
    }

    void type(String lines) {
        try {
            process.getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// SIGTERM, after which etcdctl releases its locks; returns the exit code.
    int end() {
        process.destroy();
        return ChildProgram.awaitExit(process);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        ChildProgram.awaitExit(process);
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
