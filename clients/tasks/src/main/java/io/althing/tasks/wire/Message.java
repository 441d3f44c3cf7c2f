package io.althing.tasks.wire;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ProcessReport;
import io.althing.tasks.ownership.ObjectKey;
import io.althing.tasks.ownership.ReferenceCounter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the processes of a job tell each other. [Codec] numbers the types by their order.
public sealed interface Message {
    // Between endpoints.
    record Ping() implements Message {}

    record Ask(long id, Message body) implements Message {}

    record Answer(long id, Message body) implements Message {}

    record Done() implements Message {}

    record Refused(String reason, boolean badArgument) implements Message {}

    // Between a caller and a worker.

    /// An argument: a value, a reference, or a reference with the value that the caller knows.
    record Argument(@Nullable ObjectKey key, @Nullable Value value) {}

    /// A call. `incarnation` is 0 for a task; `lane` is a concurrency group or empty.
    record Call(long id, String function, List<Argument> arguments, long incarnation, String lane) implements Message {}

    record Result(long id, Value value, long startMicros, long durationMicros) implements Message {}

    /// Asks for half of the tasks that have not started.
    record Steal() implements Message {}

    record Stolen(List<Long> calls) implements Message {}

    // Between a borrower and an owner.
    record Count(ReferenceCounter.Notice notice, ObjectKey key) implements Message {}

    /// Asks for a value once it exists. `lostFile` is a copy that could not be read, or empty.
    record Locate(ObjectKey key, String lostFile) implements Message {}

    record Located(Value value) implements Message {}

    record Discard(ObjectKey key) implements Message {}

    // Between a caller and a node.
    record WantLease(long id, int job, String queue, ControlView.Demand demand) implements Message {}

    /// The request waits for resources, so the caller should also ask elsewhere.
    record Busy(long lease) implements Message {}

    record Granted(long lease, String worker) implements Message {}

    record Denied(long lease, String reason) implements Message {}

    /// Others wait for the resources of the lease.
    record Wanted(long lease) implements Message {}

    /// Returns a lease or withdraws its request. A worker that is not `reusable` is stopped.
    record EndLease(long lease, boolean reusable) implements Message {}

    record Restart(String actor, long incarnation) implements Message {}

    // About objects in a node's files.
    record Reserve(String owner, long sizeBytes) implements Message {}

    record Reserved(String file) implements Message {}

    record Write(String file, long offset, byte[] bytes) implements Message {}

    record Read(String file, long offset, int length) implements Message {}

    record Chunk(byte[] bytes) implements Message {}

    record Delete(String file) implements Message {}

    /// Shared memory runs short: the owner should find the references that it no longer uses.
    record Collect() implements Message {}

    // Between a worker and its node.

    /// What a new worker reads from its standard input, so that the secret is in no command line.
    record Setup(
            long token,
            ControlView.Node node,
            String spillDirectory,
            String secret,
            ControlView.Job job,
            boolean standalone) {}

    record Ready(long token) implements Message {}

    record Blocked(boolean blocked) implements Message {}

    /// A concurrency group and the functions that run in it.
    record Lane(String name, int threads, List<String> functions) {}

    /// How an actor is constructed. A parallel actor has several `instances`.
    record Creation(
            Call call, String callSite, int threads, int instances, List<Lane> lanes, List<String> jvmOptions) {}

    record Construct(ControlView.Actor actor, Creation creation) implements Message {}

    record ExitActor() implements Message {}

    /// Asks an idle worker to end unless it owns objects.
    record Retire() implements Message {}

    record AskSession() implements Message {}

    record SessionLeft(long millis) implements Message {}

    /// A request to the control store, which a worker sends through its node.
    record Control(Message request) implements Message {}

    record CreateActor(ControlView.ActorSpec spec, byte[] creation) implements Message {}

    record StopActor(String actor, String reason) implements Message {}

    record CreateGroup(ControlView.GroupSpec spec) implements Message {}

    record RemoveGroup(String group) implements Message {}

    record ReadView(long afterRevision, long waitMillis) implements Message {}

    record Viewed(ControlView view) implements Message {}

    record Report(ProcessReport report) implements Message {}
}
