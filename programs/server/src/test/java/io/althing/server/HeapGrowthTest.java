package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HeapGrowthTest {
    /// Fills the old generation, as the start of a member does. Then it creates garbage, and young
    /// objects that live.
    static final class BusyProgram {
        static final List<byte[]> LIVE = new ArrayList<>();
        static volatile byte[] garbage;

        public static void main(String[] arguments) {
            for (int i = 0; i < 24_000; i++) {
                LIVE.add(new byte[1_000]);
            }
            var timers = Executors.newSingleThreadScheduledExecutor();
            HeapGrowth.start(timers);
            long endNanos = System.nanoTime() + 30_000_000_000L;
            MemoryPoolMXBean eden = pool("Eden Space");
            for (int i = 0; eden.getUsage().getCommitted() < 64 << 20 && System.nanoTime() < endNanos; i++) {
                garbage = new byte[10_000];
                LIVE.set(i % 1_000, new byte[1_000]);
            }
            timers.close();
            for (int i = 0; i < 30_000; i++) {
                garbage = new byte[10_000];
            }
            long oldBytes = pool("Tenured Gen").getUsage().getUsed();
            System.out.print((eden.getUsage().getCommitted() >> 20) + " " + (oldBytes >> 20));
        }

        private static MemoryPoolMXBean pool(String name) {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals(name))
                    .findAny()
                    .orElseThrow();
        }
    }

    /// Runs a program with the JVM options of a member.
    static String outputOf(Class<?> program, String collector) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@src/main/launch/jvm.options",
                        collector,
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    @Test
    @Timeout(120)
    void loadEnlargesTheYoungGenerationAndLeavesNoGarbageInTheOldOne() throws Exception {
        String[] mib = outputOf(BusyProgram.class, "-XX:+UseSerialGC").split(" ", -1);
        // An old generation of 256 MiB comes with an eden of 102 MiB.
        assertThat(Integer.parseInt(mib[0])).as("eden, MiB").isGreaterThanOrEqualTo(90);
        assertThat(Integer.parseInt(mib[1])).as("in the old generation, MiB").isLessThan(64);
    }
}
