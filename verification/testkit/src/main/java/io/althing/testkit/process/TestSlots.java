package io.althing.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Limits how many test classes run at once in all JVMs that have the test kit on their class path.
/// Without a limit, the clusters of several modules starve each other, and their members miss
/// heartbeats.
///
/// The system property `althing.slots` is the limit, and `althing.slots.file` names a file that the
/// JVMs share. Without these properties, this listener does nothing. A slot is a lock on one byte
/// of the file, so the operating system frees the slot of a JVM that dies.
public final class TestSlots implements TestExecutionListener {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// The file whose lock this JVM holds, or null. It is static because a test can start JUnit
    /// again, and the inner run must use the slot of the outer run.
    private static @Nullable FileChannel held;

    /// The class for which this listener has acquired the slot.
    private @Nullable TestIdentifier holder;

    @Override
    public void executionStarted(TestIdentifier test) {
        String file = System.getProperty("althing.slots.file");
        if (file != null && test.getSource().orElse(null) instanceof ClassSource) {
            synchronized (TestSlots.class) {
                if (held == null) {
                    held = acquire(Path.of(file), Integer.getInteger("althing.slots", 1));
                    holder = test;
                }
            }
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        synchronized (TestSlots.class) {
            if (held != null && test.equals(holder)) {
                try (FileChannel _ = held) {
                    held = null;
                    holder = null;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /// Waits for a free slot. Closing the returned channel frees the slot.
    static FileChannel acquire(Path file, int slots) {
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            // Only the JVM that has locked the first byte looks for a slot. So a JVM that has just freed a slot cannot
            // take it again before a JVM that has been waiting.
            try (FileLock _ = channel.lock(0, 1, false)) {
                while (true) {
                    for (int slot = 1; slot <= slots; slot++) {
                        if (channel.tryLock(slot, 1, false) != null) {
                            return channel;
                        }
                    }
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot acquire a slot in " + file, e);
        }
    }
}
