package io.althing.testkit.process;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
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
///
/// Some classes mostly wait for timers. So there is one spare slot, which a class gets only after
/// the processors have had idle time for two seconds.
public final class TestSlots implements TestExecutionListener {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int POLLS_PER_MEASUREMENT = 100;
    private static final double BUSY_LOAD = 0.8;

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
                    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
                    held = acquire(Path.of(file), Integer.getInteger("althing.slots", 1), system::getCpuLoad);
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

    private static boolean isIdle(double load) {
        return load >= 0 && load < BUSY_LOAD;
    }

    /// Waits for a free slot. Closing the returned channel frees the slot.
    ///
    /// @param load returns the load of the processors since its last call, from 0 to 1, or a
    ///     negative number if it is unknown
    static FileChannel acquire(Path file, int slots, DoubleSupplier load) {
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            // Only the JVM that has locked the first byte looks for a slot. So a JVM that has just freed a slot cannot
            // take it again before a JVM that has been waiting.
            try (FileLock _ = channel.lock(0, 1, false)) {
                double _ = load.getAsDouble();
                for (int poll = 1; ; poll++) {
                    boolean hasSpare = poll % POLLS_PER_MEASUREMENT == 0 && isIdle(load.getAsDouble());
                    for (int slot = 1; slot <= slots + (hasSpare ? 1 : 0); slot++) {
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
