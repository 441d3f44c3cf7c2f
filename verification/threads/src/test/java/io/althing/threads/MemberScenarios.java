package io.althing.threads;

import static io.althing.threads.Scenario.inParallel;
import static io.althing.threads.Scenario.require;

import io.althing.node.Outcome;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.BatchingQueue;
import io.althing.node.environment.Environment;
import io.althing.node.environment.SerialSchedulers;
import io.althing.node.environment.SingleThreadScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.runtime.RunningMember;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// The hand-overs between clients and the core, journal, apply and reader threads of a member.
final class MemberScenarios {
    /// Shared by all runs of the mailbox, because creating the metrics takes longer than a run.
    private static final Environment CLOCK_AND_METRICS = new Environment(
            () -> 0,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            new NodeMetrics(0),
            new MemberCondition(),
            null);

    private MemberScenarios() {}

    /// Two threads put items into the kind of queue that the core, journal and apply threads have.
    /// Each item must be handled once, in the order of its sender, and its batch must end.
    static void mailbox() throws InterruptedException {
        var thread = new SingleThreadScheduler("receiver", ThreadedCluster.FAIL);
        List<Integer> handled = new ArrayList<>();
        var ended = new CountDownLatch(1);
        var queue = new BatchingQueue<Integer>("test", thread, CLOCK_AND_METRICS, handled::add, () -> {
            if (handled.size() >= 4) {
                ended.countDown();
            }
        });
        inParallel(() -> List.of(1, 2).forEach(queue::put), () -> {
            queue.putWithoutWaking(3);
            queue.put(4);
        });
        ended.await();
        SerialSchedulers.runLast(thread, () -> {});
        thread.awaitTermination();
        require(
                handled.stream()
                        .sorted(Comparator.comparing(item -> item > 2))
                        .toList()
                        .equals(List.of(1, 2, 3, 4)),
                "items were repeated or reordered: " + handled);
    }

    /// Two clients send writes to one member without waiting, and then read the last one.
    static void writes() throws Exception {
        var cluster = new ThreadedCluster(1);
        inParallel(() -> writeInOrder(cluster, "a"), () -> writeInOrder(cluster, "b"));
        cluster.close();
    }

    private static void writeInOrder(ThreadedCluster cluster, String client) {
        List<CompletableFuture<Outcome<CommandResult>>> writes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            writes.add(write(cluster, 0, client + i));
        }
        long revision = 0;
        for (var write : writes) {
            long next = answer(write).revision();
            require(next > revision, "the writes of a client were reordered");
            revision = next;
        }
        requireRead(cluster.member(0), client + 2);
    }

    /// A client writes at each of two members, and reads its write at the other member, which may
    /// have to wait for its apply thread. Both members are needed for a majority.
    static void replication() throws Exception {
        var cluster = new ThreadedCluster(2);
        inParallel(() -> writeAndReadAtOther(cluster, 0, "a"), () -> writeAndReadAtOther(cluster, 1, "b"));
        // No other request can now wake the follower's core thread for the read.
        writeAndReadAtOther(cluster, 0, "c");
        cluster.close();
    }

    private static void writeAndReadAtOther(ThreadedCluster cluster, int member, String key) {
        answer(write(cluster, member, key));
        requireRead(cluster.member(1 - member), key);
    }

    /// A member stops in order while clients send requests. Each request must get a reply.
    static void close() throws Exception {
        var cluster = new ThreadedCluster(1);
        stopDuringRequests(cluster, cluster.member(0)::close);
    }

    /// A member withdraws, as after a failure of its disk. Each request must get a reply.
    static void disconnect() throws Exception {
        var cluster = new ThreadedCluster(1);
        stopDuringRequests(cluster, cluster.member(0)::disconnect);
    }

    private static void stopDuringRequests(ThreadedCluster cluster, Scenario.Body stop) throws InterruptedException {
        var first = write(cluster, 0, "first");
        inParallel(stop, () -> write(cluster, 0, "late").join(), () -> {
            var reply = new CompletableFuture<Outcome<?>>();
            cluster.member(0).awaitLinearizable(once(reply)::accept);
            reply.join();
        });
        first.join();
        cluster.endThreads();
    }

    /// Sends a put. At the moment of its success, it must be durable and visible to readers.
    private static CompletableFuture<Outcome<CommandResult>> write(ThreadedCluster cluster, int at, String key) {
        var reply = new CompletableFuture<Outcome<CommandResult>>();
        RunningMember member = cluster.member(at);
        // The value is long enough that a few writes fill a segment of the journal.
        String value = ("value of " + key).repeat(30);
        member.write(StoreScenarios.put(key, value), outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(var result)) {
                require(cluster.haveAllSynced(value), "a write was acknowledged before it was durable");
                require(
                        member.store().revision() >= result.revision(),
                        "a write was acknowledged before it was visible");
            }
            once(reply).accept(outcome);
        });
        return reply;
    }

    private static void requireRead(RunningMember member, String key) {
        var reply = new CompletableFuture<Outcome<CommandResult>>();
        var query = RangeQuery.of(KeyRange.single(Bytes.utf8(key)));
        member.read(Caller.ANONYMOUS, query, MemoryBudget.UNBOUNDED, once(reply));
        require(
                answer(reply) instanceof CommandResult.Range range && range.count() == 1,
                "a linearizable read has missed an acknowledged write");
    }

    private static <T> Consumer<T> once(CompletableFuture<T> reply) {
        return outcome -> require(reply.complete(outcome), "a request has got two replies");
    }

    private static CommandResult answer(CompletableFuture<Outcome<CommandResult>> reply) {
        return switch (reply.join()) {
            case Outcome.Answered<CommandResult>(var result) -> result;
            case Outcome.Unavailable<CommandResult> failure -> throw new AssertionError("refused: " + failure);
        };
    }
}
