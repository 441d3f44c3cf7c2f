package io.althing.tasks.wire;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ProcessReport;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.ownership.ReferenceCounter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the processes of a job tell each other. [RecordCodec] numbers the types by their order.
public sealed interface Note {
    // Between endpoints.
    record Ping() implements Note {}

    record Ask(long id, Note body) implements Note {}

    record Answer(long id, Note body) implements Note {}

    record Done() implements Note {}

    record Refused(String reason, boolean badArgument) implements Note {}

    // Between a caller and a worker.

    /// An argument: a value, a reference, or a reference with the value that the caller knows.
    record Argument(@Nullable OwnedKey key, @Nullable Packed value) {}

    /// A call. `incarnation` is 0 for a task; `lane` is a concurrency group or empty.
    record Call(long id, String function, List<Argument> arguments, long incarnation, String lane) implements Note {}

    record Result(long id, Packed value, long startMicros, long durationMicros) implements Note {}

    /// Asks for half of the tasks that have not started.
    record Steal() implements Note {}

    record Stolen(List<Long> calls) implements Note {}

    // Between a borrower and an owner.
    record Count(ReferenceCounter.Notice notice, OwnedKey key) implements Note {}

    /// Asks for a value once it exists. `lostFile` is a copy that could not be read, or empty.
    record Locate(OwnedKey key, String lostFile) implements Note {}

    record Located(Packed value) implements Note {}

    record Discard(OwnedKey key) implements Note {}

    // Between a caller and a node.
    record WantLease(long id, int job, String queue, ControlView.Demand demand) implements Note {}

    /// The request waits for resources, so the caller should also ask elsewhere.
    record Busy(long lease) implements Note {}

    record Granted(long lease, String worker) implements Note {}

    record Denied(long lease, String reason) implements Note {}

    /// Others wait for the resources of the lease.
    record Wanted(long lease) implements Note {}

    /// Returns a lease or withdraws its request. A worker that is not `reusable` is stopped.
    record EndLease(long lease, boolean reusable) implements Note {}

    /// Kills an incarnation, which the caller has seen at this revision of the control state.
    record Restart(String actor, long incarnation, long revision) implements Note {}

    // About objects in a node's files.
    record Reserve(String owner, long sizeBytes) implements Note {}

    record Reserved(String file) implements Note {}

    record Write(String file, long offset, byte[] bytes) implements Note {}

    record Read(String file, long offset, int length) implements Note {}

    record Chunk(byte[] bytes) implements Note {}

    record Delete(String file) implements Note {}

    /// Shared memory runs short: the owner should find the references that it no longer uses.
    record Collect() implements Note {}

    // Between a worker and its node.

    /// What a new worker reads from its standard input, so that the secret is in no command line.
    record Setup(
            long token,
            ControlView.Node node,
            String spillDirectory,
            String secret,
            ControlView.Job job,
            boolean standalone) {}

    record Ready(long token) implements Note {}

    record Blocked(boolean blocked) implements Note {}

    /// A concurrency group and the functions that run in it.
    record Lane(String name, int threads, List<String> functions) {}

    /// How an actor is constructed. A parallel actor has several `instances`.
    record Creation(
            Call call, String callSite, int threads, int instances, List<Lane> lanes, List<String> jvmOptions) {}

    record Construct(ControlView.Actor actor, Creation creation) implements Note {}

    record ExitActor() implements Note {}

    /// Asks an idle worker to end unless it owns objects.
    record Retire() implements Note {}

    record AskSession() implements Note {}

    record SessionLeft(long millis) implements Note {}

    /// A request to the control store, which a worker sends through its node.
    record Control(Note request) implements Note {}

    record CreateActor(ControlView.ActorSpec spec, byte[] creation) implements Note {}

    record StopActor(String actor, String reason) implements Note {}

    record CreateGroup(ControlView.GroupSpec spec) implements Note {}

    record RemoveGroup(String group) implements Note {}

    record ReadView(long afterRevision, long waitMillis) implements Note {}

    record Viewed(ControlView view) implements Note {}

    record Report(ProcessReport report) implements Note {}
}
