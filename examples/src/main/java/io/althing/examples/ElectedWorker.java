package io.althing.examples;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.Leadership;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.SessionLostException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Put;
import io.althing.client.rpc.Answer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// One of several workers for the same task: one leads and works, the others stand by. When the
/// leader stops, fails or is paused for too long, another worker continues with the next piece.
///
/// Pieces are counted from 1. The result of a piece and the progress are written in one
/// transaction, under the fencing token of the leadership. So a leader that was replaced without
/// noticing can still *do* a piece, but not write it: **each piece is written once**, in order.
/// Other effects of a piece, such as sending a letter, may happen twice.
public final class ElectedWorker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ElectedWorker.class.getName());
    private static final long LETTER_NANOS = 100_000_000;

    private final Althing althing;
    private final String name;
    private final String self;
    private final LongFunction<Put> work;
    private final Thread thread;
    private volatile @Nullable Answer<Leadership> candidacy;
    private volatile boolean isStopped;

    /// Creates a worker that has not started yet.
    ///
    /// @param name the name of the task, which must be the same for all workers
    /// @param self this worker's name, which observers see while it leads
    /// @param work does the piece with the given number, and returns the write that stores its
    ///     result
    public ElectedWorker(Althing althing, String name, String self, LongFunction<Put> work) {
        this.althing = althing;
        this.name = name;
        this.self = self;
        this.work = work;
        this.thread = new Thread(this::run, "worker-" + self);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        while (!isStopped) {
            Answer<Leadership> pending = althing.locks().election(name).campaign(Bytes.of(self));
            candidacy = pending;
            if (isStopped) {
                pending.withdraw();
            }
            try (Leadership leadership = pending.await()) {
                lead(leadership.grant());
            } catch (ClientClosedException | CallInterruptedException e) {
                // close() has withdrawn the candidacy, or the program is ending.
                return;
            } catch (SessionLostException | StaleTokenException | UnavailableException | UnknownOutcomeException e) {
                // Another worker leads now, or the cluster was unreachable: become a candidate again.
                LOG.log(System.Logger.Level.INFO, "{0} leads no longer: {1}", self, e.getMessage());
            }
        }
    }

    private void lead(Grant grant) {
        FencedKeys keys = new FencedKeys(althing.kv(), grant);
        long done =
                keys.read(name + "/done").map(Bytes::utf8).map(Long::parseLong).orElse(0L);
        while (!isStopped && grant.isSafe()) {
            Put result = work.apply(done + 1);
            keys.write(result, Put.of(name + "/done", Long.toString(done + 1)));
            done++;
        }
    }

    /// Stops this worker, so that another worker can lead. A leader first finishes its current
    /// piece; a standby worker stops at once.
    @Override
    public void close() {
        isStopped = true;
        Answer<Leadership> pending = candidacy;
        if (pending != null) {
            pending.withdraw();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs three workers, and stops each leader after it has written three letters.
    public static void main(String... endpoints) throws InterruptedException {
        try (Althing althing = ExampleCluster.connect(endpoints)) {
            // The observer stops when the client is closed.
            althing.locks()
                    .election("examples/letters")
                    .observe(leader -> System.out.println(
                            leader.map(each -> each.value().utf8() + " leads").orElse("no leader")));
            BlockingQueue<String> writers = new LinkedBlockingQueue<>();
            Map<String, ElectedWorker> workers = new TreeMap<>();
            for (String name : List.of("A", "B", "C")) {
                ElectedWorker worker = new ElectedWorker(althing, "examples/letters", name, letter -> {
                    LockSupport.parkNanos(LETTER_NANOS);
                    System.out.println("  " + name + " writes letter " + letter);
                    writers.add(name);
                    return Put.of("examples/letters/" + letter, "by " + name);
                });
                workers.put(name, worker);
                worker.start();
            }
            while (!workers.isEmpty()) {
                writers.take();
                writers.take();
                String leader = writers.take();
                ElectedWorker worker = workers.remove(leader);
                if (worker != null) {
                    worker.close();
                    System.out.println(leader + " is stopped");
                }
            }
            System.out.println("letters written: "
                    + althing.kv()
                            .get("examples/letters/done")
                            .await()
                            .orElseThrow()
                            .value());
        }
    }
}
