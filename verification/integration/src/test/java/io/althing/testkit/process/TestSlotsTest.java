package io.althing.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class TestSlotsTest {
    /// Acquires one of two slots, and keeps it until it is killed.
    static final class Holder {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (FileChannel _ = TestSlots.acquire(Path.of(arguments[0]), 2, () -> 1)) {
                System.out.println("holding");
                new CountDownLatch(1).await();
            }
        }
    }

    private static RunningProgram holder(Path file) throws IOException {
        return ChildProgram.java(Holder.class, file.toString()).shortLived().start();
    }

    /// Returns whether a process has locked the first byte, as it does while it looks for a slot.
    private static boolean hasWaiter(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return channel.tryLock(0, 1, false) == null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theSpareSlotIsGivenOnlyWhenTheProcessorsAreIdle(@TempDir Path folder) throws IOException {
        // The first value only begins the measurement.
        var loads = new ArrayDeque<>(List.of(0.0, 0.9, 0.5));
        try (FileChannel _ = TestSlots.acquire(folder.resolve("slots"), 0, loads::remove)) {
            assertThat(loads).isEmpty();
        }
    }

    @Test
    void aThirdProcessWaitsForTwoSlotsUntilAHolderDies(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("slots");
        try (RunningProgram first = holder(file).awaitOutput("holding");
                RunningProgram _ = holder(file).awaitOutput("holding");
                RunningProgram third = holder(file)) {
            third.await("it waits for a slot", () -> hasWaiter(file));
            assertThat(third.output()).isEmpty();

            ChildProgram.kill(first.process());

            third.awaitOutput("holding");
        }
    }
}
