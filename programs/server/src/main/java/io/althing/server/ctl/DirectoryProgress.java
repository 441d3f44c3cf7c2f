package io.althing.server.ctl;

import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.ProgressLine;
import io.althing.cli.terminal.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Shows progress in the terminal as the size of a directory that is being written.
final class DirectoryProgress implements AutoCloseable {
    private static final long PERIOD_MILLIS = 200;

    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread thread;

    DirectoryProgress(Terminal terminal, String what, Path directory) {
        this.thread = Thread.ofVirtual().name("progress").start(() -> show(terminal, what, directory));
    }

    private void show(Terminal terminal, String what, Path directory) {
        try (ProgressLine progressLine = new ProgressLine(terminal, what)) {
            while (!end.await(PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
                progressLine.at(0, 0, ByteSize.of(size(directory)) + " written");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the total size of the files in bytes. Returns 0 if the directory cannot be listed,
    /// which happens when files are deleted concurrently.
    private static long size(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(each -> each.toFile().length()).sum();
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        end.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
