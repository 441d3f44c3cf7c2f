package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.Environment;
import io.althing.node.environment.SerialScheduler;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StopTest {
    @TempDir
    Path root;

    /// A scheduler that reports which threads submit tasks.
    private record ObservedScheduler(SerialScheduler real, BlockingQueue<Thread> submitters)
            implements SerialScheduler {
        @Override
        public void execute(Runnable task) {
            real.execute(task);
            submitters.add(Thread.currentThread());
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable task) {
            return real.schedule(delayNanos, task);
        }

        @Override
        public void close() {
            real.close();
        }

        void awaitTaskOf(Thread submitter) throws InterruptedException {
            while (!submitters.take().equals(submitter)) {
                // A task of another thread.
            }
        }
    }

    /// The compaction continues in small steps, each of which submits the next one.
    @Test
    @Timeout(60)
    void aCompactionEndsWhenTheMemberStops() throws Exception {
        List<String> halts = new CopyOnWriteArrayList<>();
        BlockingQueue<Thread> submitters = new LinkedBlockingQueue<>();
        ObservedScheduler[] apply = new ObservedScheduler[1];
        ServerConfig config = ServerConfig.of(List.of(
                "--data-dir=" + root.resolve("m1"),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0"));
        AlthingServer server = AlthingServer.start(config, (reason, cause) -> halts.add(reason), real -> {
            apply[0] = new ObservedScheduler(real.apply(), submitters);
            return withApply(real, apply[0]);
        });
        write(server, new Command.Put(Bytes.utf8("k"), Bytes.utf8("1"), 0, false, false, false))
                .await();
        write(server, new Command.Put(Bytes.utf8("k"), Bytes.utf8("2"), 0, false, false, false))
                .await();

        CountDownLatch released = new CountDownLatch(1);
        apply[0].execute(() -> awaitUninterruptibly(released));
        submitters.clear();
        write(server, new Command.Compact(server.member().store().revision()));
        submitters.take();
        Thread stopper = Thread.ofPlatform().start(server::stop);
        apply[0].awaitTaskOf(stopper);
        released.countDown();
        stopper.join();
        assertThat(halts).isEmpty();
    }

    private static CountDownLatch write(AlthingServer server, Command command) {
        CountDownLatch answered = new CountDownLatch(1);
        server.member().write(command, _ -> answered.countDown());
        return answered;
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Environment withApply(Environment real, SerialScheduler apply) {
        return new Environment(
                real.monotonicClock(),
                real.wallClock(),
                real.random(),
                real.disk(),
                real.engines(),
                real.peerNetwork(),
                real.core(),
                real.journal(),
                real.journalEnd(),
                apply,
                real.leases(),
                real.background(),
                real.readers(),
                real.fatalErrorHandler(),
                real.metrics(),
                real.condition(),
                real.modules());
    }
}
