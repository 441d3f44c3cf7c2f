package io.althing.tasks.wire;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ProcessReport;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.ownership.ReferenceCounter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message between drivers, workers and nodes. [RecordCodec] numbers the message types in the
/// order of their declaration.
public sealed interface WireMessage {
    // Messages between any two endpoints.
    record Ping() implements WireMessage {}

    record Ask(long id, WireMessage body) implements WireMessage {}

    record Answer(long id, WireMessage body) implements WireMessage {}

    record Done() implements WireMessage {}

    record Refused(String reason, boolean badArgument) implements WireMessage {}

    // Messages between a caller and a worker.

    /// An argument of a call: a value, a reference to an object, or a reference together with the
    /// value that the caller already knows.
    record Argument(@Nullable OwnedKey key, @Nullable Packed value) {}

    /// Asks a worker to run a function. `incarnation` is 0 for a task. `lane` is the name of a
    /// concurrency group, or empty.
    record Call(long id, String function, List<Argument> arguments, long incarnation, String lane)
            implements WireMessage {}

    record Result(long id, Packed value, long startMicros, long durationMicros) implements WireMessage {}

    /// Asks a worker to give back up to half of its tasks. It returns only tasks that have not
    /// started.
    record Steal() implements WireMessage {}

    record Stolen(List<Long> calls) implements WireMessage {}

    // Messages between a borrower of an object and its owner.
    record Count(ReferenceCounter.Notice notice, OwnedKey key) implements WireMessage {}

    /// Asks the owner for an object's value, as soon as the value exists. `lostFile` names a file
    /// that the sender failed to read, or is empty.
    record Locate(OwnedKey key, String lostFile) implements WireMessage {}

    record Located(Packed value) implements WireMessage {}

    record Discard(OwnedKey key) implements WireMessage {}

    // Messages between a caller and a node.
    record WantLease(long id, int job, String queue, ControlView.Demand demand) implements WireMessage {}

    /// Tells the caller that its request for a lease must wait for resources, so it should also ask
    /// other nodes.
    record Busy(long lease) implements WireMessage {}

    record Granted(long lease, String worker) implements WireMessage {}

    record Denied(long lease, String reason) implements WireMessage {}

    /// Tells the holder of a lease that other requests are waiting for its resources.
    record Wanted(long lease) implements WireMessage {}

    /// Returns a lease or withdraws its request. A worker that is not `reusable` is stopped.
    record EndLease(long lease, boolean reusable) implements WireMessage {}

    /// Asks a node to kill an incarnation of an actor, so that the actor can restart. `revision` is
    /// the revision of the control state in which the caller saw that incarnation.
    record Restart(String actor, long incarnation, long revision) implements WireMessage {}

    // Messages about objects that are stored in a node's files.
    record Reserve(String owner, long sizeBytes) implements WireMessage {}

    record Reserved(String file) implements WireMessage {}

    record Write(String file, long offset, byte[] bytes) implements WireMessage {}

    record Read(String file, long offset, int length) implements WireMessage {}

    record Chunk(byte[] bytes) implements WireMessage {}

    record Delete(String file) implements WireMessage {}

    /// Asks an owner to run its garbage collector, so that unused objects are freed from the node's
    /// shared memory.
    record Collect() implements WireMessage {}

    // Messages between a worker and its node.

    /// The configuration of a new worker. The worker reads it from its standard input, so that the
    /// secret does not appear in a command line.
    record Setup(
            long token,
            ControlView.Node node,
            String spillDirectory,
            String secret,
            ControlView.Job job,
            boolean standalone) {}

    record Ready(long token) implements WireMessage {}

    record Blocked(boolean blocked) implements WireMessage {}

    /// A concurrency group and the functions that run in it.
    record Lane(String name, int threads, List<String> functions) {}

    /// Describes how to construct an actor. `instances` is greater than 1 only for a parallel
    /// actor.
    record Creation(
            Call call, String callSite, int threads, int instances, List<Lane> lanes, List<String> jvmOptions) {}

    record Construct(ControlView.Actor actor, Creation creation) implements WireMessage {}

    record ExitActor() implements WireMessage {}

    /// Asks an idle worker whether it can be stopped. The worker refuses if it owns objects or
    /// actors, or has pending calls.
    record Retire() implements WireMessage {}

    record AskSession() implements WireMessage {}

    record SessionLeft(long millis) implements WireMessage {}

    /// A request to the control store, which a worker sends through its node.
    record Control(WireMessage request) implements WireMessage {}

    record CreateActor(ControlView.ActorSpec spec, byte[] creation) implements WireMessage {}

    record StopActor(String actor, String reason) implements WireMessage {}

    record CreateGroup(ControlView.GroupSpec spec) implements WireMessage {}

    record RemoveGroup(String group) implements WireMessage {}

    record ReadView(long afterRevision, long waitMillis) implements WireMessage {}

    record Viewed(ControlView view) implements WireMessage {}

    record Report(ProcessReport report) implements WireMessage {}
}
