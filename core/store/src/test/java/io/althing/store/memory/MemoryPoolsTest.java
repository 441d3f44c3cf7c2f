package io.althing.store.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryPoolsTest {
    private static final long HEAP_BYTES = 32_000_000;

    private final MemoryPools pools = new MemoryPools(HEAP_BYTES);
    private final MemoryPool answers = pools.get(HeapShare.ANSWERS);

    /// Opens leases of one size for a user until the pool refuses, and returns their total size.
    private static long fill(MemoryPool pool, String user, long leaseBytes) {
        long bytes = 0;
        while (pool.open(user).tryReserve(leaseBytes)) {
            bytes += leaseBytes;
        }
        return bytes;
    }

    private static void assertRefused(MemoryLease lease, long bytes, Failure reason) {
        assertThatThrownBy(() -> lease.reserve(bytes))
                .isInstanceOfSatisfying(
                        MemoryBudget.Refused.class,
                        refusal -> assertThat(refusal.failure()).isEqualTo(reason));
    }

    @Test
    void theNetworkPoolsAndTheStoreFitBesideTheDefaultHeaps() {
        for (long[] mib : new long[][] {{512, 160}, {768, 336}, {1024, 512}, {2048, 1024}}) {
            var process = new ProcessMemory(mib[0] << 20, mib[1] << 20);
            long used = process.heapBytes() + process.storeBytes() + HeapShare.DIRECT.bytesOf(process);
            assertThat(process.neededBytes()).isLessThanOrEqualTo(process.limitBytes());
            assertThat(process.limitBytes() - used).as("left for the JVM").isGreaterThan(256 << 20);
            assertThat(HeapShare.ANSWERS.bytesOf(process)).isBetween(16L << 20, HeapShare.OUTBOUND.bytesOf(process));
        }
    }

    @Test
    void theClassesAddUpToLessThanTheHeapAndNoPoolExceedsItsClass() {
        long sum = 0;
        for (HeapShare share : HeapShare.values()) {
            if (share.parent() instanceof HeapShare parent) {
                assertThat(parent.parent()).isNull();
                assertThat(share.bytesOf(HEAP_BYTES)).isLessThanOrEqualTo(parent.bytesOf(HEAP_BYTES));
            } else if (share != HeapShare.DIRECT) {
                sum += share.bytesOf(HEAP_BYTES);
            }
        }
        assertThat(sum).isLessThan(HEAP_BYTES * 9 / 10);
        assertThat(HeapShare.DIRECT.bytesOf(HEAP_BYTES)).isLessThan(HEAP_BYTES * 2 / 3);
    }

    @Test
    void largeLeasesLeaveMemoryForSmallOnesAndLargeUsersForOtherUsers() {
        answers.limit(64_000, 64_000);

        assertThat(fill(answers, "eve", 4_000)).isEqualTo(48_000);
        assertThat(fill(answers, "eve", 100)).isEqualTo(8_000);
        assertThat(fill(answers, "ann", 100)).isEqualTo(2_000);
        assertThat(fill(answers, "bob", 100)).isEqualTo(2_000);
        assertThat(answers.refusals()).isEqualTo(4);
    }

    @Test
    void aUserWhoFillsAllPoolsOfAClassLeavesMemoryInEach() {
        var shares = List.of(HeapShare.ANSWERS, HeapShare.WORK, HeapShare.WRITES);
        shares.forEach(share -> fill(pools.get(share), "eve", 1_000));

        for (HeapShare share : shares) {
            assertThat(fill(pools.get(share), "ann", 1_000)).as(share.label()).isPositive();
        }
    }

    @Test
    void measuredMemoryLowersTheCapacityOfTheOtherPoolsOfItsClass() {
        MemoryPool watches = pools.get(HeapShare.WATCHES);
        long before = watches.capacityBytes();
        pools.get(HeapShare.LEASES).measure(() -> before / 2);

        assertThat(watches.capacityBytes()).isBetween(before / 2, before * 2 / 3);
        assertThat(answers.capacityBytes()).isEqualTo(answers.bytesMax());
    }

    @Test
    void aRefusalSaysWhetherTheLeaseCouldEverFit() {
        answers.limit(6_400, 3_000);
        MemoryLease one = answers.open("");
        one.reserve(3_000);
        assertRefused(one, 1, Failure.RESPONSE_TOO_LARGE);
        assertRefused(answers.open(""), 1_900, Failure.RESPONSE_MEMORY_EXHAUSTED);

        one.resize(7_000);
        assertThat(answers.heldBytes()).isEqualTo(7_000);
        one.close();
        one.close();
        one.resize(77);
        assertRefused(one, 0, Failure.CANCELLED);
        assertThat(answers.heldBytes()).isZero();
    }

    @Test
    void aLargeUserIsRememberedWhileManyOthersComeAndGo() {
        fill(answers, "eve", 1_000);
        for (int i = 0; i < 5_000; i++) {
            try (var lease = answers.open("user " + i)) {
                lease.reserve(1);
            }
        }
        assertThat(answers.open("eve").tryReserve(1_000)).isFalse();
    }

    @Test
    void concurrentLeasesNeverExceedTheirClassAndReturnEverything() {
        MemoryPool requests = pools.get(HeapShare.REQUESTS);
        var shares = List.of(HeapShare.ANSWERS, HeapShare.WORK, HeapShare.WRITES);
        var granted = new AtomicLong();
        IntStream.range(0, 4).parallel().forEach(seed -> {
            var random = new SplittableRandom(seed);
            var open = new ArrayList<MemoryLease>();
            for (int i = 0; i < 20_000; i++) {
                MemoryLease lease = pools.get(shares.get(random.nextInt(3))).open("user " + random.nextInt(200));
                long bytes = 1 + random.nextInt(1 << random.nextInt(20));
                if (lease.tryReserve(bytes)) {
                    open.add(lease);
                    assertThat(granted.addAndGet(bytes)).as("seed " + seed).isLessThanOrEqualTo(requests.bytesMax());
                } else if (!open.isEmpty()) {
                    MemoryLease ended = open.remove(random.nextInt(open.size()));
                    granted.addAndGet(-ended.heldBytes());
                    ended.close();
                }
            }
            open.forEach(each -> granted.addAndGet(-each.heldBytes()));
            open.forEach(MemoryLease::close);
        });
        assertThat(requests.refusals()).isPositive();
        assertThat(requests.heldBytes()).isZero();
    }
}
