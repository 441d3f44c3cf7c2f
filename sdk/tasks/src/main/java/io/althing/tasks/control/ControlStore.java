package io.althing.tasks.control;

import java.util.List;
import java.util.Map;

/// One process's session with the store that records nodes, jobs, actors and placement groups.
/// Calls and objects never pass through this store.
///
/// The methods block and are thread-safe. They throw [IllegalArgumentException] if the store
/// rejects a request, and another unchecked exception if the store cannot be reached. When a
/// session is closed or expires, its node is removed and its job ends.
public interface ControlStore extends AutoCloseable {
    /// Opens sessions with a cluster. The runtime finds the implementation with
    /// [java.util.ServiceLoader].
    interface Connector {
        /// Connects to `address`, which is the value of `ray.address`.
        ControlStore connect(String address);
    }

    /// Returns the shared secret that all processes of this store use to authenticate each other.
    String secret();

    /// Registers a node for as long as this session lasts. When the session ends, the node's actors
    /// restart or die, and its bundles of placement groups are placed again.
    void registerNode(ControlView.Node node);

    /// Starts a job that lasts as long as this session. When the job ends, its placement groups are
    /// removed, and its actors die unless they are detached.
    ControlView.Job startJob(String namespace, List<String> codePath, Map<String, String> settings);

    /// Records an actor, and places it as soon as a node has the resources that it needs. This
    /// method is idempotent.
    ///
    /// @param creation the encoded constructor call, at most 64 KiB; the store does not interpret
    ///     it
    /// @throws IllegalArgumentException if the namespace already has an actor with this name that
    ///     is not dead
    void createActor(ControlView.ActorSpec spec, byte[] creation);

    /// Returns the encoded constructor call that was passed to [#createActor], or an empty array if
    /// the actor is dead.
    byte[] creation(String actor);

    /// Records that an incarnation (one start of an actor) now serves calls at `address`. The call
    /// is ignored unless that incarnation is the current one.
    void actorStarted(String actor, long incarnation, String address);

    /// Records that an incarnation of an actor has ended. The call is ignored unless `incarnation`
    /// is the current incarnation or 0.
    ///
    /// @param restart whether to restart the actor if it has restarts left. Only the actor's node
    ///     may pass true, and only after the actor's process has ended
    void actorStopped(String actor, long incarnation, boolean restart, String reason);

    /// Records a placement group, and places all its bundles atomically as soon as they all fit.
    ///
    /// @throws IllegalArgumentException if the namespace already has a group with this name that is
    ///     not removed
    void createGroup(ControlView.GroupSpec spec);

    /// Removes a placement group. The actors in it die.
    void removeGroup(String group);

    /// Returns the control state as soon as its revision exceeds `afterRevision`, or after
    /// `waitMillis` at the latest. If `waitMillis` is 0, the result includes every change that was
    /// acknowledged before the call.
    ControlView view(long afterRevision, long waitMillis);

    /// Returns how many milliseconds this session is guaranteed to last. Actors answer calls only
    /// within this time. Never blocks.
    ///
    /// @return 0 if it is unknown whether the session still exists, a negative number once it has
    ///     ended, and [Long#MAX_VALUE] if it cannot expire
    long sessionLeftMillis();

    /// Submits a process's statistics, calls and objects for display in the console. Each process
    /// reports at most once a second.
    void report(ProcessReport report);

    @Override
    void close();
}
