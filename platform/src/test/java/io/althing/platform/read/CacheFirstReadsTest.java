package io.althing.platform.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.WriteSource;
import io.althing.node.metrics.EventLoopGuard;
import io.althing.platform.SoloMember;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.StateMachineModules;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CacheFirstReadsTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private final SoloMember member = new SoloMember(StateMachineModules.of(), SoloMember.WITHOUT_CACHE);
    private final CacheFirstReads reads =
            new CacheFirstReads(Thread.ofPlatform().daemon().factory(), new MemoryPools().get(HeapShare.WORK));
    private final ArrivalOrder order = new ArrivalOrder(reads);
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @BeforeEach
    void put() {
        var done = new CompletableFuture<Object>();
        member.write(new Command.Put(KEY, Bytes.utf8("value"), 0, false, false, false), done::complete);
        done.join();
    }

    @AfterEach
    void close() {
        member.close();
    }

    private String valueFromDisk() {
        return member.store()
                .rangeUnchecked(RangeQuery.of(KeyRange.single(KEY)))
                .pairs()
                .getFirst()
                .value()
                .toString();
    }

    private <T> T onEventLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            EventLoopGuard.install(member.metrics());
                            return task.get();
                        },
                        work -> Thread.ofPlatform().start(work))
                .join();
    }

    private void readInOrder(String sequence, Supplier<String> read) {
        order.afterRead(sequence, Caller.ANONYMOUS, read, received::add, error -> received.add(error.getMessage()));
    }

    @Test
    void aReadThatNeedsNoDiskCompletesAtOnce() {
        assertThat(reads.read(Caller.ANONYMOUS, Thread::currentThread)).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void aLongReadLeavesTheCallingThreadEvenIfItNeedsNoDisk() {
        assertThat(threadOfRead(10_000)).isNotSameAs(Thread.currentThread());
        assertThat(threadOfRead(1_000)).isSameAs(Thread.currentThread());
    }

    private Thread threadOfRead(int keys) {
        return reads.read(Caller.ANONYMOUS, () -> {
                    IntStream.range(0, keys).forEach(_ -> WorkBudget.UNLIMITED_READ.lookUp(1));
                    return Thread.currentThread();
                })
                .join();
    }

    @Test
    void aMissIsRepeatedOffTheEventLoop() {
        assertThat(onEventLoop(() -> reads.read(Caller.ANONYMOUS, this::valueFromDisk))
                        .join())
                .isEqualTo("value");
        assertThat(member.metrics().eventLoopReads.sum()).isZero();
    }

    @Test
    void aReadOfTheDiskOnAnEventLoopSucceedsAndIsCounted() {
        assertThat(onEventLoop(this::valueFromDisk)).isEqualTo("value");
        assertThat(member.metrics().eventLoopReads.sum()).isPositive();
    }

    @Test
    void cachedReadsAndFailuresWaitForAnEarlierMissOfTheirSequenceOnly() throws Exception {
        var disk = new Semaphore(0);
        readInOrder("one", () -> {
            String value = valueFromDisk();
            disk.acquireUninterruptibly();
            return value;
        });
        readInOrder("one", () -> {
            throw new IllegalArgumentException("invalid");
        });
        readInOrder("one", () -> "cached");
        order.run("one", () -> received.add("no read"));
        readInOrder("two", () -> "other");
        order.run("two", () -> received.add("at once"));
        assertThat(received).containsExactly("other", "at once");
        received.clear();
        disk.release();
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("value");
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("althing: invalid");
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("cached");
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("no read");
    }

    @Test
    void writesAfterAMissStillBelongToTheirConnection() {
        var disk = new Semaphore(0);
        var connection = new CompletableFuture<Integer>();
        WriteSource.resume(
                7,
                () -> order.afterRead(
                        7,
                        Caller.ANONYMOUS,
                        () -> {
                            String value = valueFromDisk();
                            disk.acquireUninterruptibly();
                            return value;
                        },
                        _ -> connection.complete(WriteSource.current()),
                        connection::completeExceptionally));
        disk.release();
        assertThat(connection.join()).isEqualTo(7);
    }
}
