package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class MemoryReturnTest {
    /// Fills a cache, and prints what happens to the memory under changing loads.
    static final class BurstProgram {
        static final List<byte[]> CACHE = new ArrayList<>();
        static final MemoryReturn MEMORY = new MemoryReturn(() -> {
            System.out.print("released ");
            CACHE.clear();
        });

        static volatile byte[] garbage;

        public static void main(String[] arguments) {
            load("idle", 0, 20);
            for (int i = 0; i < 1_000; i++) {
                CACHE.add(new byte[100_000]);
            }
            load("busy", 100, MemoryReturn.QUIET_CHECKS + 1);
            load("pause", 0, MemoryReturn.QUIET_CHECKS - 1);
            load("busy", 100, 1);
            load("light", 2, MemoryReturn.QUIET_CHECKS);
            for (int i = 0; i < 1_000 && Runtime.getRuntime().totalMemory() > 64 << 20; i++) {
                LockSupport.parkNanos(100_000_000);
            }
            // The periodic collections must end well before their time limit, because they gain nothing more.
            load(Runtime.getRuntime().totalMemory() > 64 << 20 ? "large" : "small", 0, MemoryReturn.SHRINK_CHECKS - 1);
            printInterval();
            load("idle", 0, 50);
        }

        private static void printInterval() {
            var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            System.out.print(
                    "interval=" + options.getVMOption("G1PeriodicGCInterval").getValue() + " ");
        }

        private static void load(String name, int megabytesPerCheck, int checks) {
            System.out.print(name + " ");
            for (int check = 0; check < checks; check++) {
                for (int i = 0; i < 100 * megabytesPerCheck; i++) {
                    garbage = new byte[10_000];
                }
                MEMORY.check();
            }
        }
    }

    /// Goes on serving after a burst, at a rate for which even the largest heap is small enough.
    static final class ServingProgram {
        public static void main(String[] arguments) {
            for (int i = 0; i < 1_000; i++) {
                BurstProgram.CACHE.add(new byte[100_000]);
            }
            BurstProgram.load("busy", 500, 1);
            BurstProgram.load("serving", 100, MemoryReturn.QUIET_CHECKS);
            BurstProgram.printInterval();
            BurstProgram.load("serving", 100, MemoryReturn.QUIET_CHECKS + 1);
            BurstProgram.load("idle", 0, MemoryReturn.QUIET_CHECKS);
            BurstProgram.printInterval();
        }
    }

    @Test
    @Timeout(60)
    void aMemberThatStillServesKeepsItsWorkingHeapUntilItIsIdle() throws Exception {
        assertThat(HeapGrowthTest.outputOf(ServingProgram.class, "-XX:+UseG1GC"))
                .isEqualTo("busy serving released interval=0 serving idle released interval=3000 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    @Timeout(180)
    void theHeapShrinksOnceWhenALightLoadFollowsABurst(String collector) throws Exception {
        assertThat(HeapGrowthTest.outputOf(BurstProgram.class, collector))
                .isEqualTo("idle busy pause busy light released small interval=0 idle ");
    }
}
