package io.althing.chaos.load;

import com.google.common.util.concurrent.Futures;
import io.althing.platform.concurrent.Background;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.testkit.peer.MemberClient;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends all requests of clients over gRPC, and records their outcome. All state of the clients is
/// confined to the recorder's single thread. Only the arrival time of a response is measured on the
/// gRPC thread.
final class GrpcRequestRecorder implements AutoCloseable {
    static final long GIVE_UP_MILLIS = 3_000;
    private static final long WAKE_MILLIS = 100;

    private final List<MemberClient> members;
    private final CallTimeline callTimeline;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("recorder").factory());
    private List<RecordedCall> recordedCalls = new ArrayList<>();
    private int open;
    private long observedRevision = 1;

    /// The greatest revision that clients have read from each member.
    private final Map<Integer, Long> observedByMember = new HashMap<>();
    private boolean isClosed = true;
    private @Nullable Throwable trouble;

    GrpcRequestRecorder(List<MemberClient> memberClients, CallTimeline callTimeline) {
        this.members = memberClients;
        this.callTimeline = callTimeline;
        Background.scheduleWithFixedDelay(
                thread,
                () -> memberClients.forEach(MemberClient::reconnect),
                WAKE_MILLIS,
                WAKE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    int size() {
        return members.size();
    }

    MemberClient member(int member) {
        return members.get(member);
    }

    /// Lets clients start requests, until [#stop] is called.
    void open() {
        isClosed = false;
    }

    /// Signals to the clients that they must not start new requests.
    void stop() {
        isClosed = true;
    }

    boolean isStopped() {
        return isClosed;
    }

    boolean isQuiet() {
        return open == 0;
    }

    long observedRevision() {
        return observedRevision;
    }

    /// Returns all calls so far and forgets them.
    List<RecordedCall> takeCalls() {
        List<RecordedCall> taken = recordedCalls;
        recordedCalls = new ArrayList<>();
        return taken;
    }

    int callCount() {
        return recordedCalls.size();
    }

    /// Returns the first exception that a client's task has thrown, or null if there was none.
    @Nullable
    Throwable failure() {
        return trouble;
    }

    void execute(Runnable task) {
        Background.executeUnlessStopped(thread, () -> run(task));
    }

    void after(long nanos, Runnable task) {
        Background.scheduleUnlessStopped(thread, () -> run(task), nanos, TimeUnit.NANOSECONDS);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError e) {
            trouble = trouble == null ? e : trouble;
        }
    }

    /// Runs a function on the recorder's thread, waits for it, and returns its result.
    <T> T call(Callable<T> question) {
        return Futures.getUnchecked(thread.submit(question));
    }

    void write(int client, int member, Command command, List<String> values, Consumer<RecordedCall> then) {
        RecordedCall recordedCall = begin(new RecordedCall(
                client, RecordedCall.Kind.WRITE, command, null, values, observedRevision, System.nanoTime()));
        KVGrpc.KVStub stub = stub(member);
        switch (command) {
            case Command.Put put ->
                stub.put(EtcdConverter.put(put), observer(recordedCall, then, EtcdConverter::result));
            case Command.DeleteRange delete ->
                stub.deleteRange(EtcdConverter.delete(delete), observer(recordedCall, then, EtcdConverter::result));
            case Command.Transaction transaction ->
                stub.txn(EtcdConverter.transaction(transaction), observer(recordedCall, then, EtcdConverter::result));
            case Command.Compact(var revision, var _) ->
                stub.compact(
                        CompactionRequest.newBuilder().setRevision(revision).build(),
                        observer(
                                recordedCall,
                                then,
                                done -> new CommandResult.Compacted(
                                        done.getHeader().getRevision())));
            default -> throw new IllegalArgumentException("clients do not send " + command);
        }
    }

    void read(int client, int member, RangeQuery query, boolean isLocal, Consumer<RecordedCall> then) {
        RecordedCall.Kind kind = isLocal ? RecordedCall.Kind.LOCAL_READ : RecordedCall.Kind.LINEARIZABLE_READ;
        long floorRevision = isLocal ? observedByMember.getOrDefault(member, 0L) : observedRevision;
        RecordedCall recordedCall =
                begin(new RecordedCall(client, kind, null, query, List.of(), floorRevision, System.nanoTime()));
        Consumer<RecordedCall> noted = ended -> {
            CommandResult commandResult = ended.result();
            if (commandResult != null) {
                observedByMember.merge(member, commandResult.revision(), Math::max);
            }
            then.accept(ended);
        };
        stub(member).range(EtcdConverter.range(query, isLocal), observer(recordedCall, noted, EtcdConverter::result));
    }

    private KVGrpc.KVStub stub(int member) {
        return KVGrpc.newStub(members.get(member).channel()).withDeadlineAfter(GIVE_UP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private RecordedCall begin(RecordedCall recordedCall) {
        recordedCalls.add(recordedCall);
        open++;
        return recordedCall;
    }

    /// Returns an observer that receives the single response of a call.
    private <A> StreamObserver<A> observer(
            RecordedCall recordedCall, Consumer<RecordedCall> then, Function<A, CommandResult> read) {
        return new StreamObserver<>() {
            private @Nullable CommandResult commandResult;

            @Override
            public void onNext(A answer) {
                commandResult = read.apply(answer);
            }

            @Override
            public void onError(Throwable error) {
                long atNanos = System.nanoTime();
                CommandResult.Failure failure = CallErrors.failure(error);
                if (failure != null) {
                    var failed = new CommandResult.Failed(recordedCall.floorRevision, failure);
                    end(RecordedCall.Ending.ANSWERED, failed, atNanos);
                } else {
                    end(CallErrors.of(error), null, atNanos);
                }
            }

            @Override
            public void onCompleted() {
                var how = commandResult == null ? RecordedCall.Ending.UNKNOWN : RecordedCall.Ending.ANSWERED;
                end(how, commandResult, System.nanoTime());
            }

            private void end(RecordedCall.Ending how, @Nullable CommandResult result, long atNanos) {
                execute(() -> {
                    open--;
                    recordedCall.end(how, result, atNanos);
                    callTimeline.ended(recordedCall, atNanos);
                    if (result != null) {
                        observedRevision = Math.max(observedRevision, result.revision());
                    }
                    then.accept(recordedCall);
                });
            }
        };
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
